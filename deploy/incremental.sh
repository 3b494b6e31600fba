#!/usr/bin/env bash
# Runs a command for which cargo's profile `release` is incremental: deploy/with-env.sh deploy/incremental.sh cargo build --release
#
# It is no profile of its own, so that the dependencies are those of `make build`, and are compiled only once. The
# programs go to a folder of their own.
export CARGO_PROFILE_RELEASE_INCREMENTAL=true CARGO_PROFILE_RELEASE_CODEGEN_UNITS=256
export CARGO_TARGET_DIR=$CARGO_TARGET_DIR/incremental
exec "$@"
