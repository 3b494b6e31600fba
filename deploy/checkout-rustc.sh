#!/usr/bin/env bash
# Runs rustc unchanged. Only its path matters: see deploy/with-env.sh.
# Not sh, since dash drops variables such as CARGO_BIN_EXE_madang-loadtest.
exec "$@"
