#!/usr/bin/env bash
# Runs a command in the build environment. What the caller has set already stays.
#
#   CARGO_TARGET_DIR         the programs of this checkout
#   CARGO_BUILD_BUILD_DIR    all else that cargo compiles, for all checkouts, so that each dependency is compiled once
#   ROCKSDB_LIB_DIR          on Linux, the archive that deploy/rocksdb-archive.sh builds once; elsewhere cargo compiles RocksDB
#   CARGO_BUILD_JOBS         only if the memory is too small for a job on each core
#
# Both folders lie outside the checkout, whose path may have a space: jemalloc cannot be compiled in such a folder.
set -euo pipefail
root=$(cd "$(dirname "$0")/.." && pwd -P)

if [ -z "${CARGO_TARGET_DIR:-}" ]; then
  cache=${XDG_CACHE_HOME:-$HOME/.cache}/madang
  name=$(printf %s "${root##*/}" | LC_ALL=C tr -c 'A-Za-z0-9._-' _)
  CARGO_TARGET_DIR=$cache/checkouts/$name-$(printf %s "$root" | cksum | awk '{ print $1 }')
  : "${CARGO_BUILD_BUILD_DIR:=$cache/target}"
fi
# Tests and scripts change their folder.
case $CARGO_TARGET_DIR in /*) ;; *) CARGO_TARGET_DIR=$PWD/$CARGO_TARGET_DIR ;; esac
export CARGO_TARGET_DIR CARGO_BUILD_BUILD_DIR="${CARGO_BUILD_BUILD_DIR:-$CARGO_TARGET_DIR}"

# Cargo goes by relative paths and file times, so it would take one checkout's crates for another's. But the path of this
# wrapper goes into the names of their files. Clippy replaces the wrapper, and checks again when its variable changes.
export RUSTC_WORKSPACE_WRAPPER="${RUSTC_WORKSPACE_WRAPPER:-$root/deploy/checkout-rustc.sh}"
export CLIPPY_CONF_DIR="${CLIPPY_CONF_DIR:-$root}"

if [ -z "${CARGO_BUILD_JOBS:-}" ]; then
  jobs=$("$root/deploy/jobs.sh")
  [ "$jobs" = "$("$root/deploy/jobs.sh" cores)" ] || export CARGO_BUILD_JOBS=$jobs
fi
if [ -z "${ROCKSDB_LIB_DIR:-}" ] && [ "$(uname -s)" = Linux ]; then
  ROCKSDB_LIB_DIR=$("$root/deploy/rocksdb-archive.sh")
  export ROCKSDB_LIB_DIR ROCKSDB_STATIC=1
fi
exec "$@"
