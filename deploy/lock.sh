#!/usr/bin/env bash
# Waits for the lock on the file that is its input. The caller holds it until it closes that file:
#
#   exec 9> FILE; deploy/lock.sh <&9
set -euo pipefail
if command -v flock > /dev/null; then exec flock 0; fi
# macOS has no flock, but Perl.
exec perl -e 'flock(STDIN, 2) or die "cannot lock: $!\n"'
