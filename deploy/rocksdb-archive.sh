#!/usr/bin/env bash
# Builds librocksdb.a once from the source that the `librocksdb-sys` crate ships, as a few large
# translation units: a quarter of the CPU time of compiling its 343 files one by one. The archive
# lives in a user cache keyed by crate version, compiler and flags. Prints the folder that holds it.
#
# It is for Linux. `cargo build` without it works too; it then compiles RocksDB itself, slowly.
set -euo pipefail

root=$(cd "$(dirname "$0")/.." && pwd)
units=8
# Parts that madang never calls. The linker drops the functions of RocksDB's C interface that would need them.
unused='^(utilities/(transactions/[^s]|blob_db|cassandra|env_mirror|fault_injection|persistent_cache|secondary_index|simulator_cache|sorted_run_builder|cache_dump_load|backup|leveldb_options|option_change_migration|agg_merge)|test_util/transaction|tools/)'
read -ra cxx <<< "${CXX:-$(command -v g++ > /dev/null && echo g++ || echo c++)}"
flags=(-std=c++20 -O2 -fPIC -ffunction-sections -fdata-sections)
# The instructions for checksums. On arm64, RocksDB asks the processor before it uses them.
case $("${cxx[@]}" -dumpmachine) in
  x86_64-*) flags+=(-msse4.2 -mpclmul) ;;
  aarch64-*) flags+=(-march=armv8-a+crc+crypto) ;;
esac
flags+=(-w -include cstdint
  -DLZ4=1 -DZSTD=1 -DNDEBUG=1 -DHAVE_ALIGNED_NEW -DHAVE_UINT128_EXTENSION
  -DOS_LINUX -DROCKSDB_PLATFORM_POSIX -DROCKSDB_LIB_IO_POSIX -DROCKSDB_SCHED_GETCPU_PRESENT
  -DROCKSDB_AUXV_GETAUXVAL_PRESENT -DROCKSDB_FALLOCATE_PRESENT -DROCKSDB_RANGESYNC_PRESENT)

cd "$root"
# Where cargo keeps the source of a crate.
crate_dir() {
  cargo metadata --format-version 1 --locked 2>/dev/null \
    | grep -oE "\"manifest_path\":\"[^\"]*/$1-[0-9][^/\"]*/Cargo.toml\"" | cut -d'"' -f4 | xargs -r dirname || true
}
cargo fetch --locked >&2
rocks=$(crate_dir librocksdb-sys)
lz4=$(crate_dir lz4-sys)
zstd=$(crate_dir zstd-sys)
if [ -z "$rocks" ] || [ -z "$lz4" ] || [ -z "$zstd" ]; then
  echo "librocksdb-sys, lz4-sys or zstd-sys is not in Cargo.lock" >&2
  exit 1
fi

key=$(printf '%s\n' "$(basename "$rocks")" "$(basename "$lz4")" "$(basename "$zstd")" \
  "$("${cxx[@]}" -dumpfullversion -dumpversion)" "$units" "$unused" "${flags[*]}" | sha256sum | cut -c1-16)
out="${XDG_CACHE_HOME:-$HOME/.cache}/madang/rocksdb-$key"
# Several builds may ask at once.
mkdir -p "$out"
exec 9> "$out/.lock"
deploy/lock.sh <&9
if [ -f "$out/librocksdb.a" ]; then echo "$out"; exit 0; fi

work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
sources=()
while read -r source; do sources+=("$source"); done < <(tr -d '\r' <"$rocks/rocksdb_lib_sources.txt" | sed 's/^[[:space:]]*//; s/[[:space:]]*$//' \
  | grep -E '\.cc$' | grep -v '^util/build_version.cc$' | grep -vE "$unused")
for i in "${!sources[@]}"; do
  printf '#include "rocksdb/%s"\n' "${sources[$i]}" >>"$work/unit$((i * units / ${#sources[@]})).cc"
done
printf '#include "build_version.cc"\n' >"$work/version.cc"

jobs=$(deploy/jobs.sh)
echo "building librocksdb.a, $jobs units at a time (once, about five minutes on two cores) ..." >&2
# Each object file goes to the current folder.
(cd "$work" && printf '%s\n' ./*.cc | xargs -n 1 -P "$jobs" "${cxx[@]}" "${flags[@]}" -I"$rocks" -I"$rocks/rocksdb" \
  -I"$rocks/rocksdb/include" -I"$lz4/liblz4/lib" -I"$zstd/zstd/lib" -c) || {
  echo "RocksDB did not compile. If the compiler was killed, memory ran out: set CARGO_BUILD_JOBS=1" >&2
  exit 1
}
ar crs "$work/librocksdb.a" "$work"/*.o
mv "$work/librocksdb.a" "$out/librocksdb.a"
echo "$out"
