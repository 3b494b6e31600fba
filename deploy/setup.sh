#!/usr/bin/env bash
# Installs what a fresh Debian 12 machine lacks. Says what it does; does nothing twice.
#
#   deploy/setup.sh build          what compiling needs (libclang for RocksDB's bindings, a C++ compiler)
#   deploy/setup.sh node           the node packages: the linter, what drives the browser in tests, and the SDK's compiler
#   deploy/setup.sh python         the Python packages: linters, pytest, what the SDK needs, and a generator of clients
#   deploy/setup.sh lint           what `make lint` and `make check` need: all three, and ShellCheck
#   deploy/setup.sh helm           Helm, which packs the chart and renders deploy/kubernetes
#   deploy/setup.sh dist           what `make dist` needs (Helm, and tools for the Debian package and the image)
#   deploy/setup.sh test           also what `make test` needs (nextest, Chromium, fonts, tools for faults, generators of clients)
#   deploy/setup.sh test-release   also what `make test-release` needs (Firefox, SeaweedFS, proxies, Pebble, systemd, Kubernetes)
set -euo pipefail
cd "$(dirname "$0")/.."

as_root() {
  if [ "$(id -u)" = 0 ]; then "$@"; elif command -v sudo >/dev/null; then sudo "$@"; else
    echo "please install as root: $*" >&2
    exit 1
  fi
}

updated=
install() {
  local missing=()
  for package in "$@"; do
    dpkg-query -W -f='${Status}' "$package" 2>/dev/null | grep -q 'ok installed' || missing+=("$package")
  done
  [ ${#missing[@]} -gt 0 ] || return 0
  command -v apt-get >/dev/null || { echo "not a Debian system: please install the like of ${missing[*]}" >&2; exit 1; }
  echo "installing ${missing[*]}" >&2
  if [ -z "$updated" ]; then as_root apt-get update -qq; updated=1; fi
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${missing[@]}" >&2
}

build() {
  command -v cargo >/dev/null || { echo "Rust is missing: install it with rustup (https://rustup.rs)" >&2; exit 1; }
  install g++ libclang1-14 libclang-common-14-dev
}

# Takes further folders.
node_packages() {
  local dir
  for dir in tests/browser sdk/typescript "$@"; do
    [ ! -d $dir/node_modules ] || [ $dir/package-lock.json -nt $dir/node_modules ] || continue
    command -v npm >/dev/null || { echo "Node.js is missing: install version 20 or later (https://nodejs.org)" >&2; exit 1; }
    (cd $dir && npm ci --no-audit --no-fund --silent && touch node_modules)
  done
}

# Programs that Debian does not have, has in an old version, or would start as a service. They go to the cache folder.
# Without them their tests are skipped.
from_conda_forge() {
  local name="$1" purpose="$2" dir="${XDG_CACHE_HOME:-$HOME/.cache}/madang/$1"
  shift 2
  [ ! -d "$dir/conda-meta" ] || return 0
  if ! command -v micromamba >/dev/null; then
    echo "not installed: $*, for $purpose. It needs micromamba (https://mamba.readthedocs.io)" >&2
    return 0
  fi
  # The folder may be a link to another disk, whose target is gone. If that cannot be made again, the link goes.
  if [ -L "$dir" ]; then
    if mkdir -p "$(dirname "$(readlink -m "$dir")")"; then dir=$(readlink -m "$dir"); else rm "$dir"; fi
  fi
  echo "installing $* from conda-forge" >&2
  micromamba create -y -q -p "$dir" --override-channels -c conda-forge "$@" >&2 ||
    echo "not installed: $*, for $purpose" >&2
}

helm_program() {
  command -v helm >/dev/null || from_conda_forge helm deploy/chart kubernetes-helm=4
}

# Goes to the cache folder, with a copy of the list by which it was installed.
python_packages() {
  local list=tests/generated/requirements.txt dir="${XDG_CACHE_HOME:-$HOME/.cache}/madang/python"
  ! cmp -s $list "$dir/requirements.txt" || return 0
  install python3 python3-venv
  echo "installing $list from PyPI" >&2
  python3 -m venv --clear "$dir"
  "$dir/bin/pip" install --quiet --disable-pip-version-check --requirement $list >&2
  cp $list "$dir"
}

# Without it `cargo test` runs the test programs one after the other.
nextest() {
  ! cargo nextest --version >/dev/null 2>&1 || return 0
  echo "installing cargo-nextest from crates.io (once, some minutes)" >&2
  cargo install --locked --quiet cargo-nextest --version 0.9.143 >&2 ||
    echo "not installed: cargo-nextest, so the tests take longer" >&2
}

for_tests() {
  build
  nextest
  install chromium chromium-headless-shell fonts-noto-cjk fonts-noto-color-emoji e2fsprogs iproute2 procps git \
    strace xz-utils libfaketime curl jq openssl oathtool
  node_packages tests/generated
  python_packages
}

for_dist() {
  build
  node_packages
  python_packages
  install dpkg-dev mmdebstrap uidmap umoci jq
  helm_program
}

case "${1:-build}" in
  build) build ;;
  node) node_packages ;;
  python) python_packages ;;
  helm) helm_program ;;
  lint)
    build
    node_packages tests/generated
    python_packages
    install shellcheck
    ;;
  dist) for_dist ;;
  test) for_tests ;;
  test-release)
    for_tests
    for_dist
    install firefox-esr haproxy man-db pebble skopeo systemd-container
    from_conda_forge seaweedfs "the tests of files.s3_endpoint" seaweedfs
    from_conda_forge proxies "the tests of deploy/proxy" nginx caddy
    from_conda_forge kubernetes "the tests of deploy/chart" kubernetes-server=1.34 kubernetes-client=1.34 etcd
    ;;
  *) sed -n '2,11p' "$0" >&2; exit 2 ;;
esac
