#!/usr/bin/env bash
# Writes the image's files without the program into a tar file: deploy/dist/image-base.sh FILE
# It carries out FROM and RUN of the Dockerfile with Debian's packages. Needs root, or a range of ids in /etc/subuid.
#
# The image is a minimal Debian, so that operators keep a shell and `tar` for `kubectl cp`, and scanners find its
# packages. The build machine's own files are not used, because they may include private certificate authorities.
set -euo pipefail
[ $# = 1 ] || { sed -n 2,3p "$0" >&2; exit 2; }
dockerfile=$(dirname "$0")/../container/Dockerfile
grep -qx 'FROM debian:12-slim' "$dockerfile" || { echo "the Dockerfile has another base: change $0 too" >&2; exit 1; }
MADANG_IMAGE_STEPS=$(sed -z 's/\\\n//g' "$dockerfile" | sed -n 's/^RUN \(.*\)/(\1)/p')
export MADANG_IMAGE_STEPS
partial=$1.$$
trap 'rm -f "$partial"' EXIT

# The last hook removes what mmdebstrap copies from this machine. A container's runtime provides both files.
# shellcheck disable=SC2016 # mmdebstrap runs each hook in a shell.
mmdebstrap --variant=minbase --format=tar --skip=output/dev \
  --dpkgopt='path-exclude=/usr/share/'{doc,info,locale,man}'/*' \
  --dpkgopt='path-include=/usr/share/doc/*/copyright' \
  --customize-hook='chroot "$1" env -u TMPDIR sh -ec "$MADANG_IMAGE_STEPS"' \
  --customize-hook='rm -f "$1/etc/hostname" "$1/etc/resolv.conf"' \
  bookworm "$partial" < /dev/null >&2
mv "$partial" "$1"
