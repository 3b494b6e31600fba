#!/usr/bin/env bash
# Builds the programs of `make dist` into $CARGO_TARGET_DIR/dist: deploy/with-env.sh deploy/dist/guided-build.sh
#
# It compiles the workspace's crates with counters, puts loads on nodes of that program, and compiles them again with the
# counts. The dependencies and the load tester are those of `make build`. Nothing is done twice for the same sources.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "$here/../.."
out=$CARGO_TARGET_DIR/dist
mkdir -p "$out"
exec 9> "$out/.lock"
deploy/lock.sh <&9

cargo build --release --locked --workspace --bin madang-loadtest
install -m 755 "$CARGO_TARGET_DIR/release/madang-loadtest" "$out"

sources=(Cargo.toml Cargo.lock .cargo actors cluster node storage)
sum=$({
  rustc -vV
  printenv RUSTFLAGS || true
  find "${sources[@]}" deploy/dist/guided-* -type f -not -path 'node/tests/*' -print0 | LC_ALL=C sort -z | xargs -0 sha256sum
} | sha256sum)
if [ -x "$out/madang" ] && [ "$(cat "$out/.sources" 2> /dev/null)" = "$sum" ]; then exit 0; fi

# It must be of the compiler's own version of LLVM.
profdata=${LLVM_PROFDATA:-$(rustc --print target-libdir)/../bin/llvm-profdata}
command -v "$profdata" > /dev/null || { rustup component add llvm-tools && [ -x "$profdata" ]; } || {
  echo "$profdata is missing: install the llvm-profdata of the LLVM that \`rustc -vV\` names, and set LLVM_PROFDATA" >&2
  exit 1
}

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
tar -c --exclude node_modules "${sources[@]}" loadtest tests | tar -x -C "$work"
cd "$work"
# The program must not replace that of `make run`. The dependencies stay in the shared build folder.
export CARGO_TARGET_DIR=$work/target
program=$CARGO_TARGET_DIR/release/madang

# Takes flags for rustc. Cargo does not see them, so new file times make it compile again.
compile() {
  find . -name lib.rs -exec touch {} +
  GUIDED_FLAGS=$(printf '%s\n' -Copt-level=3 "$@") RUSTC_WORKSPACE_WRAPPER="$here/guided-rustc.sh" \
    cargo build --release --locked --workspace --bin madang
}

# The counters are placed before inlining and vectorising, so this build saves the time for both. With counters, rustc
# leaves out --gc-sections, without which the program does not link.
compile --cfg=profiling -Cprofile-generate -Clink-arg=-Wl,--gc-sections \
  -Cllvm-args=-inline-threshold=15 -Cllvm-args=-inlinehint-threshold=15 -Cno-vectorize-loops -Cno-vectorize-slp
# A node writes its counts when it stops cleanly, which those of a drill do not.
LLVM_PROFILE_FILE="$work/counts/%p.profraw" "$out/madang-loadtest" measure peers --madang "$program" \
  --without-page --without-nats --turns 1 --seconds 8 life-ring life acks-ring acks deliveries >&2
[ -n "$(find counts -type f -size +0)" ] || { echo "no node has written its counts: see the errors above" >&2; exit 1; }
"$profdata" merge --output counts.profdata counts
compile "-Cprofile-use=$work/counts.profdata"
install -m 755 "$program" "$out/madang"
echo "$sum" > "$out/.sources"
