#!/usr/bin/env bash
# Makes the Dockerfile's image as an OCI archive, without a daemon or a registry: deploy/dist/image.sh MADANG FILE DOCUMENT…
# MADANG_IMAGE_BASE names a file that image-base.sh has written. Without it, the base has today's packages.
set -euo pipefail
[ $# -ge 3 ] || { sed -n 2,3p "$0" >&2; exit 2; }
here=$(dirname "$0")
program=$1 out=$2
shift 2
version=$("$program" --version | awk '{ print $2 }')
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
layout=$work/layout

# The first variable is that of Debian's image.
config=(--config.env=PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
  --config.label=org.opencontainers.image.{title=madang,"version=$version"})
while read -r instruction rest; do
  if [[ $rest = \[* ]]; then mapfile -t values < <(jq -r '.[]' <<< "$rest"); else read -ra values <<< "$rest"; fi
  case "$instruction $rest" in
    ' ' | '#'* | FROM\ * | RUN\ *) ;;
    'COPY madang '*) install -D -m 755 "$program" "$work/files${values[1]}" ;;
    USER\ * | VOLUME\ * | ENV\ * | STOPSIGNAL\ * | 'ENTRYPOINT ['* | 'CMD ['*)
      config+=("${values[@]/#/--config.${instruction,,}=}")
      ;;
    WORKDIR\ *) config+=("--config.workingdir=$rest") ;;
    EXPOSE\ *) for port in "${values[@]}"; do config+=("--config.exposedports=$port/tcp"); done ;;
    *) echo "$0 does not know this line of the Dockerfile: $instruction $rest" >&2; exit 1 ;;
  esac
done < <(sed -z 's/\\\n//g' "$here/../container/Dockerfile")
install -D -m 644 -t "$work/files/usr/share/doc/madang" "$@"
tar -c --sort=name --owner=0 --group=0 --numeric-owner -f "$work/files.tar" -C "$work/files" .
[ -n "${MADANG_IMAGE_BASE:-}" ] || "$here/image-base.sh" "$work/base.tar"

umoci init --layout "$layout"
umoci new --image "$layout:$version"
for layer in "${MADANG_IMAGE_BASE:-$work/base.tar}" "$work/files.tar"; do
  umoci raw add-layer --image "$layout:$version" "$layer"
done
umoci config --image "$layout:$version" "${config[@]}"
umoci gc --layout "$layout"

# OCI has only a tag. containerd and Podman take the name from an annotation, in the long form of `madang:VERSION`.
jq --arg name "docker.io/library/madang:$version" '.manifests[0].annotations["io.containerd.image.name"] = $name' \
  "$layout/index.json" > "$work/index.json"
mv "$work/index.json" "$layout"
# Without containerd's image store, `docker load` reads only manifest.json.
blob='def blob: "blobs/" + (.digest | sub(":"; "/"));'
jq --arg name "madang:$version" "$blob"'[{ Config: (.config | blob), RepoTags: [$name], Layers: [.layers[] | blob] }]' \
  "$layout/$(jq -r "$blob .manifests[0] | blob" "$layout/index.json")" > "$layout/manifest.json"
tar -c --sort=name --owner=0 --group=0 --numeric-owner --mode=a+rX -f "$out" -C "$layout" \
  oci-layout index.json manifest.json blobs
