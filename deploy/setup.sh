#!/usr/bin/env bash
# Tests whether this machine has what a make target needs. With apt, and root or sudo, it installs what is missing.
# Otherwise one message names all of it, before anything is compiled.
#
#   deploy/setup.sh build          what compiling needs (Rust, a C++ compiler, libclang for RocksDB's bindings)
#   deploy/setup.sh run            also curl and jq, for the README's first message
#   deploy/setup.sh desk           what `make desk` needs: build, Node.js and Python
#   deploy/setup.sh node           the node packages: the linter, what drives the browser in tests, and the SDK's compiler
#   deploy/setup.sh python         the Python packages: linters, pytest, what the SDK needs, and a generator of clients
#   deploy/setup.sh lint           what `make lint` and `make check` need: build, node, python, and ShellCheck
#   deploy/setup.sh helm           Helm, which packs the chart and renders deploy/kubernetes
#   deploy/setup.sh dist           what `make dist` needs (Helm, mdBook, and tools for the Debian package and the image)
#   deploy/setup.sh test           what `make test` needs: build, node, python, and small tools
#   deploy/setup.sh test-all       also what `make test-all` needs (nextest, Chromium, fonts, libfaketime)
#   deploy/setup.sh test-release   also what `make test-release` needs (Firefox, SeaweedFS, proxies, Pebble, systemd, Kubernetes, OpenAPI Generator)
set -euo pipefail
cd "$(dirname "$0")/.."
verb=${1:-build}
cache=${XDG_CACHE_HOME:-$HOME/.cache}/madang
python_list=tests/generated/requirements.txt
system=$(uname -s)
node_min=26
python_min=3.11
# The largest crate of an optimised build takes 4 GB.
memory_bytes_min=5000000000

# What works

has() { command -v "$1" > /dev/null; }
works() { "$@" > /dev/null 2>&1; }

any_exists() {
  local path
  for path; do [ ! -e "$path" ] || return 0; done
  return 1
}

# Takes a text with a version, such as "rustc 1.100.0 (…)" or "v26.1.0", and MAJOR or MAJOR.MINOR.
is_at_least() {
  local pattern='([0-9]+)\.([0-9]+)' major minor
  IFS=. read -r major minor _ <<< "$2"
  [[ $1 =~ $pattern ]] || return 1
  ((BASH_REMATCH[1] > major || (BASH_REMATCH[1] == major && BASH_REMATCH[2] >= ${minor:-0})))
}

read -ra cxx <<< "${CXX:-$(has g++ && echo g++ || echo c++)}"
compiles_rocksdb() {
  printf '%s\n' '#include <span>' '#if !defined(__clang__) && __GNUC__ < 11' '#error' '#endif' 'std::span<int> s;' |
    works "${cxx[@]}" -std=c++20 -fsyntax-only -x c++ -
}

# Looks where the crate clang-sys does.
has_libclang() {
  local folder folders
  if [ -n "${LIBCLANG_PATH:-}" ]; then
    [ ! -f "$LIBCLANG_PATH" ] || return 0
    folders=("$LIBCLANG_PATH")
  elif [ "$system" = Darwin ]; then
    folder=$(xcode-select --print-path 2> /dev/null) || return 1
    folders=("$folder/usr/lib" "$folder/Toolchains/XcodeDefault.xctoolchain/usr/lib")
  else
    # Debian packs its headers apart.
    folder=$("${LLVM_CONFIG_PATH:-llvm-config}" --prefix 2> /dev/null) || folder=/usr
    any_exists {"$folder",/usr,/usr/local}/{lib*,lib*/llvm*/lib*,lib*/llvm/*/lib*,llvm*/lib*}/clang/*/include/stdbool.h || return 1
    folders=("$folder"/lib* /usr/local/llvm*/lib* /usr{/local,}/lib*{,/*,/llvm*/lib*,/llvm/*/lib*})
  fi
  for folder in "${folders[@]}"; do
    [ ! -d "$folder" ] || ! any_exists "$folder"/libclang{.dylib,.so*,-[0-9]*.so*} || return 0
  done
  return 1
}

has_program() { has "$1" || any_exists /usr/sbin/"$1" /sbin/"$1"; }
has_font() { [ -n "$(find /usr/share/fonts /usr/local/share/fonts ~/.local/share/fonts -name "$1" 2> /dev/null)" ]; }
has_python_packages() { cmp -s $python_list "$cache/python/requirements.txt" && works "$cache/python/bin/python" -c ''; }

# What is missing

# `lacking` and `wanting` are lines of the message: what stops the target, and what it can do without.
# `beyond_apt` is set if packages alone do not help.
forget() { lacking='' wanting='' beyond_apt='' apt='' apt_needed='' dnf='' brew=''; }

add_line() { case $'\n'${!1} in *$'\n'"  - $2"$'\n'*) ;; *) printf -v "$1" '%s  - %s\n' "${!1}" "$2" ;; esac; }
add_word() { case "${!1} - " in *" $2 "*) ;; *) printf -v "$1" '%s %s' "${!1}" "$2" ;; esac; }

# Takes the list, what it is called, its packages for apt, dnf and Homebrew (- for none), and a command that tests it.
check() {
  local list=$1 name=$2 for_apt=$3 for_dnf=$4 for_brew=$5
  shift 5
  ! "$@" || return 0
  add_line "$list" "$name"
  add_word apt "$for_apt"
  [ "$list" = wanting ] || add_word apt_needed "$for_apt"
  add_word dnf "$for_dnf"
  add_word brew "$for_brew"
}
need() { check lacking "$@"; }
want() { check wanting "$@"; }

# Takes what is wrong, with its remedy.
refuse() {
  add_line lacking "$1"
  beyond_apt=1
}

check_build() {
  local found rust_min
  rust_min=$(sed -n 's/^rust-version = "\(.*\)"/\1/p' Cargo.toml)
  if ! has cargo || ! found=$(rustc --version 2> /dev/null); then
    refuse "Rust $rust_min or later: install it with rustup (https://rustup.rs)"
  elif ! is_at_least "$found" "$rust_min"; then
    refuse "Rust $rust_min or later, not $found: run \`rustup update\`"
  fi
  if [ "$system" = Darwin ]; then
    { compiles_rocksdb && has_libclang; } || refuse "a C++20 compiler and libclang: run \`xcode-select --install\`"
  else
    if [ -z "${CXX:-}" ] && ! has "${cxx[0]}"; then
      need "a C++ compiler" g++ gcc-c++ gcc has g++
    elif ! compiles_rocksdb; then
      refuse "a C++20 compiler, such as GCC 11 or later, not ${cxx[*]}: install one, and name it in CXX"
    fi
    need "libclang${LIBCLANG_PATH:+ in $LIBCLANG_PATH (LIBCLANG_PATH)}" libclang-dev clang-devel llvm has_libclang
  fi
  # jemalloc's build runs them.
  need make make make make has make
  need awk gawk gawk gawk has awk
  need cmp diffutils diffutils diffutils has cmp
  case ${CARGO_BUILD_BUILD_DIR:-${CARGO_TARGET_DIR:-$cache}} in
    *' '*) refuse "a build folder without a space in its path, which jemalloc refuses: name one in XDG_CACHE_HOME or CARGO_TARGET_DIR" ;;
  esac
}

check_run() {
  check_build
  want "curl, for the README's first message" curl curl curl has curl
  want "jq, for the README's first message" jq jq jq has jq
}

# The Node.js of Linux distributions is too old, so it is never installed from here.
check_node() {
  local found remedy="install it from https://nodejs.org"
  if has brew; then remedy="run \`brew install node\`"; fi
  if ! found=$(node --version 2> /dev/null); then
    refuse "Node.js $node_min or later, with npm: $remedy"
  elif ! is_at_least "$found" $node_min; then
    refuse "Node.js $node_min or later, not $found: $remedy"
  else
    need npm npm npm node has npm
  fi
}

check_python() {
  local found
  ! has_python_packages || return 0
  if found=$(python3 --version 2> /dev/null) && ! is_at_least "$found" $python_min; then
    refuse "Python $python_min or later, not $found: install it from https://www.python.org, or put it first on the PATH as python3"
  else
    need "Python $python_min or later, with venv" python3-venv python3 python works python3 -c 'import ensurepip, venv'
  fi
}

check_desk() {
  check_build
  check_node
  check_python
}

check_lint() {
  check_build
  check_node
  check_python
  need ShellCheck shellcheck ShellCheck shellcheck has shellcheck
  if works cargo --version && ! { works cargo clippy --version && works cargo fmt --version; }; then
    refuse "clippy and rustfmt: run \`rustup component add clippy rustfmt\`"
  fi
}

check_test() {
  local skipped="whose tests are skipped"
  [ "$system" = Linux ] || refuse "Linux, on which the simulator and the tests with processes depend: use a virtual machine"
  check_build
  check_node
  check_python
  need git git git - has git
  need "ps and kill" procps procps-ng - has ps
  need OpenSSL openssl openssl - has openssl
  want "curl, $skipped" curl curl - has curl
  want "jq, $skipped" jq jq - has jq
  want "oathtool, $skipped" oathtool oathtool - has oathtool
  want "mkfs.ext4, $skipped" e2fsprogs e2fsprogs - has_program mkfs.ext4
  want "ip, $skipped" iproute2 iproute - has_program ip
  want "tc, $skipped" iproute2 iproute-tc - has_program tc
  want "strace, $skipped" strace strace - has strace
  want "xz, $skipped" xz-utils xz - has xz
}

check_test_all() {
  local chromium=${CHROMIUM:-/usr/bin/chromium} skipped="whose tests are skipped"
  check_test
  want "Chromium at $chromium (CHROMIUM), $skipped" chromium chromium - test -x "$chromium"
  [ -n "${CHROMIUM:-}" ] ||
    want "Chromium's headless shell, which is faster" chromium-headless-shell - - test -x "$chromium-headless-shell"
  want "Noto's fonts for CJK, for the browser" fonts-noto-cjk google-noto-sans-cjk-fonts - has_font 'NotoSans*CJK*'
  want "Noto's emojis, for the browser" fonts-noto-color-emoji google-noto-color-emoji-fonts - has_font 'Noto*Color*Emoji*'
  want "libfaketime in /usr/lib/*/faketime, $skipped" libfaketime - - any_exists /usr/lib/*/faketime/libfaketime.so.1
}

check_dist() {
  [ "$system" = Linux ] || refuse "Linux, for which the packages are made: use a virtual machine"
  check_build
  check_node
  check_python
  need dpkg-shlibdeps dpkg-dev dpkg-dev - has dpkg-shlibdeps
  need "mmdebstrap, of Debian" mmdebstrap - - has mmdebstrap
  need newuidmap uidmap shadow-utils - has newuidmap
  need umoci umoci - - has umoci
  need jq jq jq - has jq
}

check_test_release() {
  local firefox=${FIREFOX:-/usr/bin/firefox} skipped="whose tests are skipped"
  check_test_all
  check_dist
  want "Firefox at $firefox (FIREFOX), $skipped" firefox-esr firefox - test -x "$firefox"
  want "HAProxy, $skipped" haproxy haproxy - has_program haproxy
  want "Java's javax.annotation, $skipped" libgeronimo-annotation-1.3-spec-java - - \
    test -e /usr/share/java/geronimo-annotation-1.3-spec.jar
  want "man, $skipped" man-db man-db - has mandb
  want "Pebble, $skipped" pebble - - has pebble
  want "skopeo, $skipped" skopeo skopeo - has skopeo
  want "systemd-nspawn, $skipped" systemd-container systemd-container - has systemd-nspawn
}

# Installing

as_root() { if [ "$(id -u)" = 0 ]; then "$@"; else sudo "$@"; fi; }

# The missing packages, without the extras that apt does not know: one unknown name keeps it from installing the others.
known_to_apt() {
  local package
  for package in $apt; do
    case "$apt_needed $(LC_ALL=C apt-cache policy "$package" 2> /dev/null)" in
      *" $package "* | *'Candidate: '[!\(]*) printf ' %s' "$package" ;;
    esac
  done
}

install_with_apt() {
  local packages
  [ -n "$apt" ] && [ -z "$beyond_apt" ] && has apt-get && { [ "$(id -u)" = 0 ] || has sudo; } || return 1
  # Nobody is asked for a password in each run because of an extra that this system does not offer.
  [ -z "$(apt-get indextargets)" ] || [ -n "$(known_to_apt)" ] || return 1
  echo "looking for$apt with apt-get" >&2
  # One broken source does not matter, but a refusal of sudo does.
  as_root sh -c 'apt-get update -qq || true' >&2 || return 1
  read -ra packages <<< "$(known_to_apt)"
  [ ${#packages[@]} -gt 0 ] || return 1
  echo "installing ${packages[*]}" >&2
  as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "${packages[@]}" >&2
}

report() {
  local offers='' manager
  [ -z "$lacking" ] || printf 'This machine lacks:\n%s' "$lacking"
  [ -z "$wanting" ] || printf 'Also useful, but not needed:\n%s' "$wanting"
  if has apt-get && [ -n "$(apt-get indextargets)" ]; then apt=$(known_to_apt); fi
  for manager in apt-get dnf brew; do
    if [ -z "$offers" ] && has $manager; then offers=$manager; fi
  done
  for manager in ${offers:-apt-get dnf brew}; do
    case $manager in
      apt-get) [ -z "$apt" ] || echo "With apt, as root: apt-get update && apt-get install --no-install-recommends$apt" ;;
      dnf) [ -z "$dnf" ] || echo "With dnf, as root: dnf install$dnf" ;;
      brew) [ -z "$brew" ] || echo "With Homebrew: brew install$brew" ;;
    esac
  done
}

# Takes the function that tests. Ends the script unless all that is needed is there afterwards.
provide() {
  forget
  "$1"
  if install_with_apt; then
    hash -r
    has "${cxx[0]}" || ! has g++ || cxx=(g++)
    forget
    "$1"
  fi
  [ -z "$lacking$wanting" ] || report >&2
  [ -z "$lacking" ] || exit 1
}

warn_of_little_memory() {
  local bytes
  bytes=$(deploy/jobs.sh memory)
  [ -z "$bytes" ] || [ "$bytes" -ge $memory_bytes_min ] ||
    echo "This machine has $((bytes / 1000000)) MB of memory, and compiling the largest crate takes 4,000. If the compiler is killed, add swap." >&2
}

# Takes further folders.
node_packages() {
  local dir
  for dir in tests/browser sdk/typescript "$@"; do
    [ ! -d "$dir/node_modules" ] || [ "$dir/package-lock.json" -nt "$dir/node_modules" ] || continue
    (cd "$dir" && npm ci --no-audit --no-fund --silent && touch node_modules)
  done
}

# Programs that Debian does not have, has in an old version, or would start as a service. They go to the cache folder.
# Without them their tests are skipped.
from_conda_forge() {
  local purpose="$2" dir="$cache/$1" target
  shift 2
  [ ! -d "$dir/conda-meta" ] || return 0
  if ! has micromamba; then
    echo "not installed: $*, for $purpose. It needs micromamba (https://mamba.readthedocs.io)" >&2
    return 0
  fi
  # The folder may be a link to another disk, whose target is gone. If that cannot be made again, the link goes.
  if [ -L "$dir" ]; then
    target=$(readlink "$dir")
    case $target in /*) ;; *) target=$cache/$target ;; esac
    if mkdir -p "$(dirname "$target")"; then dir=$target; else rm "$dir"; fi
  fi
  echo "installing $* from conda-forge" >&2
  micromamba create -y -q -p "$dir" --override-channels -c conda-forge "$@" >&2 ||
    echo "not installed: $*, for $purpose" >&2
}

# Debian's package is only unpacked, since installing it starts a server. That of conda-forge has no promtool.
promtool_program() {
  local dir=$cache/prometheus
  if has promtool || [ -x "$dir/bin/promtool" ]; then return 0; fi
  mkdir -p "$dir"
  (cd "$dir" && works apt-get download prometheus &&
    dpkg-deb --fsys-tarfile prometheus_*.deb | tar -x --strip-components=2 ./usr/bin/promtool && rm prometheus_*.deb) ||
    echo "not installed: promtool, for the tests of deploy/monitoring" >&2
}

mdbook_program() {
  has mdbook || from_conda_forge mdbook "the manual's site" mdbook=0.5
}

helm_program() {
  has helm || from_conda_forge helm deploy/chart kubernetes-helm=4
}

# Goes to the cache folder, with a copy of the list by which it was installed.
python_packages() {
  ! has_python_packages || return 0
  echo "installing $python_list from PyPI" >&2
  python3 -m venv --clear "$cache/python"
  "$cache/python/bin/pip" install --quiet --disable-pip-version-check --requirement $python_list >&2
  cp $python_list "$cache/python"
}

# It has a folder of its own, since only the tests of a release need it.
openapi_generator() {
  local dir=$cache/openapi-generator version=7.29.0
  ! any_exists "$dir"/lib/*/site-packages/openapi_generator_cli-$version.dist-info || return 0
  echo "installing OpenAPI Generator $version from PyPI" >&2
  { python3 -m venv --clear "$dir" &&
    "$dir/bin/pip" install --quiet --disable-pip-version-check openapi-generator-cli==$version; } >&2 ||
    echo "not installed: OpenAPI Generator, for the tests of generated clients" >&2
}

# Without it `cargo test` runs the test programs one after the other.
nextest() {
  ! works cargo nextest --version || return 0
  echo "installing cargo-nextest from crates.io (once, some minutes)" >&2
  cargo install --locked --quiet --jobs "$(deploy/jobs.sh)" cargo-nextest --version 0.9.143 >&2 ||
    echo "not installed: cargo-nextest, so the tests take longer" >&2
}

case $verb in
  build | run | desk)
    provide "check_$verb"
    warn_of_little_memory
    ;;
  node)
    provide check_node
    node_packages
    ;;
  python)
    provide check_python
    python_packages
    ;;
  helm) helm_program ;;
  lint)
    provide check_lint
    node_packages tests/generated
    python_packages
    ;;
  dist)
    provide check_dist
    node_packages
    python_packages
    helm_program
    mdbook_program
    ;;
  test | test-all | test-release)
    provide "check_${verb/-/_}"
    node_packages tests/generated
    python_packages
    [ "$verb" != test ] || exit 0
    nextest
    [ "$verb" = test-release ] || exit 0
    helm_program
    mdbook_program
    from_conda_forge seaweedfs "the tests of files.s3_endpoint" seaweedfs
    from_conda_forge proxies "the tests of deploy/proxy" nginx caddy
    promtool_program
    openapi_generator
    from_conda_forge compilers "the tests of generated clients" go-nocgo kotlin openjdk
    from_conda_forge kubernetes "the tests of deploy/chart" kubernetes-server=1.34 kubernetes-client=1.34 etcd
    ;;
  *) sed -n '2,15p' "$0" >&2; exit 2 ;;
esac
