#!/usr/bin/env bash
# Tests the chart: tests/generated/kubernetes/run.sh [FLAGS OF node --test] [FILE…], with the program in MADANG_BIN.
#
# The tests get a network, mounts and process ids of their own, so they can use fixed ports, reach no real cluster, and
# leave nothing behind. Without root, those that need this are skipped.
set -euo pipefail
cd "$(dirname "$0")"
[ $# -gt 0 ] || set -- ./*.test.mjs
tests=(node --test --test-reporter=spec --test-timeout=240000 --test-concurrency=2 "$@")
isolated=(unshare --net --pid --mount-proc --kill-child)
"${isolated[@]}" true 2> /dev/null || exec "${tests[@]}"
scratch=$(mktemp -d)
trap 'rmdir "$scratch"' EXIT
# shellcheck disable=SC2016 # The inner shell expands them.
TEST_SCRATCH=$scratch "${isolated[@]}" sh -ec 'ip link set lo up; mount -t tmpfs scratch "$TEST_SCRATCH"; "$@"' sh "${tests[@]}"
