#!/bin/sh
# Downloads Shoal @VERSION@ from the address at which this release is published, verifies it, and runs its installer.
#
#   curl -fsSL ADDRESS/get-shoal.sh | sudo sh -s -- ADDRESS [OPTIONS OF install.sh]
#
# This script has the checksum of each archive, and runs nothing from one that differs. It is itself listed in SHA256SUMS.
set -eu

readonly VERSION='@VERSION@'
readonly IS_SIGNED='@IS_SIGNED@'
readonly CHECKSUMS='@CHECKSUMS@'
# /tmp is often small.
readonly TEMPORARY="${TMPDIR:-/var/tmp}"
readonly FREE_SPACE="free 250 MB in $TEMPORARY, or choose another directory: sudo TMPDIR=DIRECTORY sh -s -- ADDRESS"

die() { # CAUSE NEXT [EXIT-CODE]
  printf 'error: %s\nnext: %s\n' "$1" "$2" >&2
  exit "${3:-1}"
}

help() {
  cat <<HELP
usage: curl -fsSL ADDRESS/get-shoal.sh | sudo sh -s -- ADDRESS [OPTIONS OF install.sh]

Downloads Shoal $VERSION, compares it with its checksum, and runs its installer as root.
ADDRESS is the URL of the folder in which the release is published. To list the installer's options, put --help after it.
The download needs 250 MB in TMPDIR, or in /var/tmp if that is not set.
HELP
}

check_machine() {
  [ "$(id -u)" = 0 ] || die 'the installer must run as root' 'pipe this script to: sudo sh -s -- ADDRESS'
  case $(uname -sm) in
    'Linux x86_64') platform=linux-x64 ;;
    'Linux aarch64') platform=linux-arm64 ;;
    *) die "Shoal does not run on $(uname -sm)" 'use Linux on x86-64 or arm64. The CLI has archives of its own' ;;
  esac
  for program in curl tar gzip sha256sum; do
    command -v "$program" >/dev/null || die "$program is missing" 'install it, then run the same command again'
  done
}

download() { # FILE
  curl --fail --silent --show-error --location --retry 2 --connect-timeout 15 --speed-time 60 --max-filesize 500000000 \
    --output "$work/$1" "$address/$1" || case $? in
    23) die "cannot write $1 to $TEMPORARY" "$FREE_SPACE" ;;
    *) die "cannot download $1" "check that the address is the folder of Shoal $VERSION. Behind a proxy, run: sudo https_proxy=URL sh -s -- ADDRESS" ;;
  esac
}

# sh reads this script from standard input, so the installer must not. It may ask for a token or a passphrase.
run_installer() {
  if (true </dev/tty) 2>/dev/null; then input=/dev/tty; else input=/dev/null; fi
  INSTALL_SHOAL_ARCHIVE=$work/$archive sh "$work/release/install.sh" "$@" <"$input" && return
  status=$?
  echo 'note: to run install.sh again, repeat the same line, with any options after the address' >&2
  return "$status"
}

main() {
  case ${1-} in
    -h | --help) help && return ;;
    https://?* | http://?* | file:///?*) address=${1%/} && shift ;;
    *) die 'the first argument must be the address of the release' 'curl -fsSL ADDRESS/get-shoal.sh | sudo sh -s -- ADDRESS' 2 ;;
  esac
  case $address in http://127.0.0.1[:/]*) ;; http:*) echo 'warning: without HTTPS, anyone on the network can change what is installed' >&2 ;; esac
  check_machine
  archive=shoal-$VERSION-$platform.tar.gz
  checksum=$(printf '%s\n' "$CHECKSUMS" | grep -F "  $archive") || die "this release has no archive for $platform" 'use another release'
  work=$(mktemp -d "$TEMPORARY/shoal-release.XXXXXX") || die "cannot write to $TEMPORARY" "$FREE_SPACE"
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT HUP TERM

  echo "- download $archive"
  download "$archive"
  (cd "$work" && echo "$checksum" | sha256sum --check --status) ||
    die "$archive does not match its checksum, so nothing was installed" 'run the same command again. If it fails again, do not trust that address'
  # A new mesh pins the key of the signature, for its upgrades.
  if [ "$IS_SIGNED" = yes ]; then download SHA256SUMS && download SHA256SUMS.minisig; fi
  mkdir "$work/release"
  tar -xzf "$work/$archive" -C "$work/release" --strip-components 1 --no-same-owner ||
    die "cannot unpack the release in $TEMPORARY" "$FREE_SPACE"
  run_installer "$@"
}

# A download that breaks off runs nothing, because this is the last line.
main "$@"
