#!/usr/bin/env bash
# Stands between cargo and rustc for the workspace's crates, and adds the flags of guided-build.sh, one to a line.
# The training has no pictures, so a profile would make their code slower.
if [ -z "${CARGO_PKG_NAME:-}" ] || [ "$CARGO_PKG_NAME" = madang-media ]; then exec "$@"; fi
mapfile -t flags <<< "$GUIDED_FLAGS"
exec "$@" "${flags[@]}"
