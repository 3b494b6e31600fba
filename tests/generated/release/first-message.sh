#!/usr/bin/env bash
# Starts a node in a root, with a network of its own, and runs the README's commands for a first message against it.
# Only DATA can be written to. Needs root: first-message.sh ROOT USER DATA [VARIABLE=VALUE…] COMMAND…
set -euo pipefail
[ $$ = 1 ] || exec unshare --mount --net --pid --kill-child "$0" "$@"
root=$1 user=$2 data=$3
shift 3
commands=$(sed -n '/^API=/,/^# →/p' "$(dirname "$0")/../../../README.md")
[ -n "$commands" ] || { echo "README.md has no commands that begin with API=" >&2; exit 1; }

ip link set lo up
mount --bind "$root" "$root"
mount --bind "$root$data" "$root$data"
mount -t proc proc "$root/proc"
mount -o remount,bind,ro "$root"
chroot --userspec="$user" "$root" env --ignore-environment --chdir="$data" "$@" >&2 &
node=$!
until curl -sf http://127.0.0.1:7300/readyz > /dev/null; do
  kill -0 $node
  [ $SECONDS -lt 60 ] || { echo "the node is not ready after a minute" >&2; exit 1; }
  sleep 0.1
done
timeout 60 bash -ec "$commands"
kill $node
wait $node
