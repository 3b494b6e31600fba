#!/usr/bin/env bash
# Makes a Debian package from the built binaries: deploy/debian/build.sh MADANG FOLDER [DOCUMENT…], with madang-loadtest
# beside madang. Prints the path of the package. DEBFULLNAME and DEBEMAIL name its maintainer.
set -euo pipefail
[ $# -ge 2 ] || { sed -n 2,3p "$0" >&2; exit 2; }
command -v dpkg-shlibdeps > /dev/null || { echo "please install dpkg-dev" >&2; exit 1; }
here=$(cd "$(dirname "$0")" && pwd)
binary=$1 out=$2
version=$("$binary" --version | awk '{ print $2 }')
arch=$(dpkg --print-architecture)
root=$(mktemp -d)
trap 'rm -rf "$root"' EXIT
chmod 755 "$root"

put() { install -D -m "$1" "$2" "$root/$3"; }
pages="$root/usr/share/man/man1"
mkdir -p "$pages"
for program in madang madang-loadtest; do
  put 755 "$(dirname "$binary")/$program" "usr/bin/$program"
  strip --strip-unneeded "$root/usr/bin/$program"
  "$root/usr/bin/$program" man-pages "$pages"
done
gzip -9n "$pages"/*
put 644 "$here/madang.service" lib/systemd/system/madang.service
put 644 "$here/madang.toml" etc/madang/madang.toml
put 644 "$here/needrestart.conf" etc/needrestart/conf.d/madang.conf
put 644 "$here/../../LICENSE" usr/share/doc/madang/copyright
for document in "${@:3}"; do put 644 "$document" "usr/share/doc/madang/$(basename "$document")"; done
for script in postinst prerm postrm; do put 755 "$here/$script" "DEBIAN/$script"; done
printf '/etc/madang/madang.toml\n/etc/needrestart/conf.d/madang.conf\n' > "$root/DEBIAN/conffiles"

# The C libraries that the binary needs, in the versions that it was linked with.
mkdir "$root/debian" && touch "$root/debian/control"
libraries=$(cd "$root" && dpkg-shlibdeps -O usr/bin/madang usr/bin/madang-loadtest 2>/dev/null | sed 's/^shlibs:Depends=//')
rm -r "$root/debian"
cat > "$root/DEBIAN/control" <<CONTROL
Package: madang
Version: $version
Architecture: $arch
Maintainer: ${DEBFULLNAME:-madang maintainers} <${DEBEMAIL:-root@localhost}>
Installed-Size: $(du -sk "$root" | cut -f1)
Depends: adduser, ca-certificates, procps, $libraries
Section: net
Priority: optional
Description: chat backend in one program
 Rooms, messages, files, search, notifications and a chat page. One node works by itself; three
 with a seed list go on when a machine dies.
CONTROL
package="$out/madang_${version}_$arch.deb"
dpkg-deb --root-owner-group --build "$root" "$package" >&2
echo "$package"
