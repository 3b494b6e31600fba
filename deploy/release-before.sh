#!/usr/bin/env bash
# Builds the programs of an earlier commit, once, and prints the folder that holds them.
#
#   deploy/release-before.sh f1c2bb5           debug builds of madang and madang-loadtest, for the tests of upgrades
#   deploy/release-before.sh f1c2bb5 release   madang alone with today's profile `release`, to be measured; `dist` gives the same
#   deploy/release-before.sh f1c2bb5 incremental   the same, compiled as with MADANG_PROFILE=incremental
#
# It shares the build folder, and so most dependencies. Its own packages get a version that names the commit, by which
# cargo and the tests tell releases apart.
set -euo pipefail
case "$#:${2:-debug}" in [12]:debug | 2:release | 2:dist | 2:incremental) ;; *) sed -n 2,6p "$0" >&2; exit 2 ;; esac
here=$(cd "$(dirname "$0")" && pwd)
cd "$here/.."
commit=$1 profile=${2:-debug}
profile=${profile/dist/release}
# A name such as HEAD~3 means another commit tomorrow.
[[ $commit =~ ^[0-9a-f]{7,}$ ]] || commit=$(git rev-parse --quiet --verify --short=8 "$commit^{commit}" || true)
[ -n "$commit" ] || { echo "$1 names no commit: git log --oneline lists them" >&2; exit 2; }
out="${XDG_CACHE_HOME:-$HOME/.cache}/madang/releases/$commit"
programs="madang-loadtest madang" within=env
if [ "$profile" != debug ]; then
  profiles=$(awk '/^\[/ { inside = /^\[profile\./ } inside && !/^#/' Cargo.toml)
  [ "$profile" != incremental ] || within=$here/incremental.sh
  # What was built with other profiles than today's is no fair match.
  out="$out/$profile-$(cksum <<< "$profiles$(grep -s ^export "$within")" | cut -d ' ' -f 1)"
  profile=release
  programs=madang
fi
mkdir -p "$out"
# Several tests may ask at once.
exec 9> "$out/.lock"
deploy/lock.sh <&9
# It is the last to be put there.
if [ -x "$out/madang" ]; then echo "$out"; exit 0; fi
git cat-file -e "$commit^{commit}" 2>/dev/null || {
  echo "release $commit is not in this copy of the repository: git fetch --unshallow gets it" >&2
  exit 3
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
git archive "$commit" | tar -x -C "$work"
echo "building the programs of release $commit (once, a few minutes) ..." >&2
cd "$work"
version="version = \"0.0.0-of-$commit\""
sed -i.old "s/^version = .*/$version/" Cargo.toml
sed -i.old "/^name = \"madang/{n;s/.*/$version/;}" Cargo.lock
build() { "$here/with-env.sh" "$within" env CARGO_TARGET_DIR="$work/target" cargo build --quiet --locked --workspace "$@"; }
if [ "$profile" = debug ]; then
  # With a test among the targets and these two settings of today's profile, most dependencies are those of `make test-all`.
  # The release's own crates carry little load in the tests, and compile in half the time without optimisation.
  CARGO_INCREMENTAL=0 CARGO_PROFILE_DEV_DEBUG=false build --bins --test tidy --config profile.dev.opt-level=0 \
    --config 'profile.dev.lto="off"' --config 'profile.dev.package."*".codegen-units=1'
else
  rest=$(awk '/^\[/ { inside = /^\[profile\./ } !inside' Cargo.toml)
  printf '%s\n\n%s\n' "$rest" "$profiles" > Cargo.toml
  # With the whole workspace resolved, the dependencies have the features that `make build` has built them with.
  build --profile "$profile" --bin madang
fi
for program in $programs; do
  install -m 755 "target/$profile/$program" "$out/.new"
  mv "$out/.new" "$out/$program"
done
echo "$out"
