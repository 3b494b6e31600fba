#!/usr/bin/env bash
# Packs all that a release publishes into a new or empty folder: deploy/dist/pack.sh MADANG FOLDER, with madang-loadtest
# beside madang. `deploy/setup.sh dist` installs the tools. MADANG_GZIP_LEVEL=1 makes the archive sooner.
set -euo pipefail
[ $# = 2 ] || { sed -n 2,3p "$0" >&2; exit 2; }
fail() { echo "$*" >&2; exit 1; }
built=$(realpath -m "$(dirname "$1")") folder=$(realpath -m "$2")
[ "$(basename "$1")" = madang ] || fail "$1: the program must be named madang"
for program in "$built"/madang{,-loadtest}; do [ -x "$program" ] || fail "$program is missing: \`make build\` builds it"; done
[ ! -e "$folder" ] || [ -z "$(ls -A "$folder")" ] || fail "$folder is not empty: name a new folder"
cd "$(dirname "$0")/../.."
cache=${XDG_CACHE_HOME:-$HOME/.cache}/madang
PATH=$cache/python/bin:$PATH:$cache/helm/bin:$cache/mdbook/bin
for tool in dpkg-shlibdeps hatchling helm jq mdbook mmdebstrap npm umoci; do
  command -v $tool > /dev/null || fail "$tool is missing: run deploy/setup.sh dist, or install it yourself"
done

umask 022
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
version=$("$built/madang" --version | awk '{ print $2 }')
name=madang-$version-linux-$(dpkg --print-architecture)
out=$work/out files=$work/$name
mkdir "$out" "$files" "$work/python"

# Takes a source folder, the file that it must have given, and that file's name in the release.
collect() {
  [ -f "$work/$2" ] || fail "$1 does not have the program's version, $version"
  mv "$work/$2" "$out/${3:-$2}"
}

# Helm and npm give their files the same name.
helm package deploy/chart --destination "$work" > /dev/null
collect deploy/chart "madang-$version.tgz" "madang-chart-$version.tgz"
(cd sdk/typescript && npm pack --loglevel=error --pack-destination "$work" >&2)
collect sdk/typescript "madang-$version.tgz" "madang-npm-$version.tgz"
cp -r LICENSE sdk/python/{README.md,pyproject.toml,src} "$work/python"
(cd "$work/python" && hatchling build --target wheel --directory "$work" > /dev/null)
collect sdk/python "madang-$version-py3-none-any.whl"

# Takes the name of a folder in $work.
archive() {
  tar -c --sort=name --owner=0 --group=0 --numeric-owner -C "$work" "$1" | gzip -n "-${MADANG_GZIP_LEVEL:-9}" > "$out/$1.tar.gz"
}

node deploy/manual-site.mjs "$work/madang-manual-$version" >&2
archive "madang-manual-$version"

install -m 755 "$built"/madang{,-loadtest} "$files"
strip --strip-unneeded "$files"/madang{,-loadtest}
install -m 644 LICENSE CHANGELOG.md "$files"
licences=$files/THIRD-PARTY-LICENSES
python3 deploy/dist/licences.py > "$licences"
archive "$name"
deploy/debian/build.sh "$files/madang" "$out" "$licences" > /dev/null
deploy/dist/image.sh "$files/madang" "$out/$name.oci.tar" LICENSE "$licences"

(cd "$out" && sha256sum madang* > SHA256SUMS)
mkdir -p "$folder"
mv "$out"/madang* "$out/SHA256SUMS" "$folder"
du -h "$folder"/*
newest() { objdump -p "$files"/madang{,-loadtest} | grep -oE "$1_[0-9.]+" | sort -V | tail -n 1; }
echo "The archive needs $(newest GLIBC) and $(newest GLIBCXX)."
