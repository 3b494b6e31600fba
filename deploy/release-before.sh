#!/usr/bin/env bash
# Builds the programs of an older release, once, for the tests of upgrades, and prints the folder that holds them.
#
#   deploy/release-before.sh f1c2bb5
#
# It shares the target folder, and so most dependencies. Its own packages get a version that no other tree has: cargo would
# take those of one release for those of another.
set -euo pipefail
[ $# = 1 ] || { sed -n 2,4p "$0" >&2; exit 2; }
here=$(cd "$(dirname "$0")" && pwd)
commit=$1
out="${XDG_CACHE_HOME:-$HOME/.cache}/madang/releases/$commit"
mkdir -p "$out"
# Several tests may ask at once.
exec 9> "$out/.lock"
flock 9
if [ -x "$out/madang" ] && [ -x "$out/madang-loadtest" ]; then echo "$out"; exit 0; fi
cd "$here/.."
git cat-file -e "$commit^{commit}" 2>/dev/null || {
  echo "release $commit is not in this copy of the repository: git fetch --unshallow gets it" >&2
  exit 3
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git archive "$commit" | tar -x -C "$work"
echo "building the programs of release $commit (once, a few minutes) ..." >&2
cd "$work"
version="0.0.0-of-$commit"
sed -i "s/^version = .*/version = \"$version\"/" Cargo.toml
sed -i "/^name = \"madang/{n;s/.*/version = \"$version\"/}" Cargo.lock
# The programs get names of their own, or they would replace those that tests are running.
for program in node:madang loadtest:madang-loadtest; do
  sed -i "/^\[\[bin\]\]/{n;s/.*/name = \"${program#*:}-$commit\"/}" "${program%:*}/Cargo.toml"
done
# With a test among the targets, the dependencies have the features that `make test` has built them with.
CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false "$here/with-env.sh" cargo build --quiet --locked --workspace --bins --test tidy
target=$("$here/with-env.sh" printenv CARGO_TARGET_DIR)
for program in madang-loadtest madang; do
  install -m 755 "$target/debug/$program-$commit" "$out/.new"
  mv "$out/.new" "$out/$program"
  rm "$target/debug/$program-$commit"
done
echo "$out"
