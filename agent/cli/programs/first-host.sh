# shellcheck shell=sh
# Creates a mesh on this machine, unless it has one, and prints a login for the CLI. `shoal host add` runs it through ssh.
#
# Input:  NAME=VALUE lines, an empty line, and a tar archive of a checkout, or of release.tar.gz with its checksums and signature.
#         The names are settings of install.sh, REACHED_AT (the IP address that ssh used), TOKEN_NAME and TOKEN_DESCRIPTION.
# Output: lines of the form `shoal-login KEY VALUE`. Everything for the user goes to standard error.
#
# The caller puts this text in the variable `script`, so that it can run again as root.
# shellcheck disable=SC2154
set -e
PATH=$PATH:/usr/sbin:/sbin
state=$SHOAL_TEST_ROOT/var/lib/shoal
settings=$SHOAL_TEST_ROOT/etc/shoal/env
current=$SHOAL_TEST_ROOT/opt/shoal/current

die() {
  printf 'error: %s\nnext: %s\n' "$1" "$2" >&2
  exit 1
}

setting() { # NAME DEFAULT
  sed -n "s/^$1=//p" "$settings" | tr -d "\"'" | tail -n 1 | grep . || echo "$2"
}

# The flags override root's contexts.
shoal() {
  "$current/bin/shoal" "$@" --api "http://$(setting SHOAL_API_LISTEN 127.0.0.1:7420)" --token-file "$state/admin.token" </dev/null
}

# Runs the installer in a directory. The CLI prints the next steps, because they differ from those for root on a host.
install_from() { INSTALL_SHOAL_SKIP_NEXT_STEPS=true sh "$1/install.sh" </dev/null >&2; }

# Many clouds keep the public address off the machine. A single host cannot detect it, and its certificate and URLs would lack it.
choose_public_address() {
  case $REACHED_AT in '' | 127.* | ::1) return 0 ;; esac
  if { ip -o address || hostname -I; } 2>/dev/null | tr ' /' '[\n*]' | grep -qxF "$REACHED_AT"; then return; fi
  echo "- use $REACHED_AT as the public address (SHOAL_PUBLIC_ADDRESS in $settings)" >&2
  export SHOAL_PUBLIC_ADDRESS="$REACHED_AT"
}

install_upload() {
  hash tar gzip 2>/dev/null || dnf -y install tar gzip </dev/null >&2 || die 'tar or gzip is missing' 'install both'
  # /tmp is often small.
  temporary=${TMPDIR:-$SHOAL_TEST_ROOT/var/tmp}
  work=$(mktemp -d "$temporary/shoal-setup.XXXXXX")
  trap 'rm -rf "$work"' EXIT
  trap 'exit 130' INT HUP TERM PIPE
  tar -xf - -C "$work" --no-same-owner || die 'the upload failed' "check the connection, and the free space in $temporary"
  if [ ! -e "$work/release.tar.gz" ]; then
    install_from "$work"
    return
  fi
  mkdir "$work/release"
  example='give --release a file such as shoal-VERSION-linux-x64.tar.gz'
  tar -xzf "$work/release.tar.gz" -C "$work/release" --strip-components 1 --no-same-owner ||
    die 'the disk is full, or the archive is not a release for a host' "free 250 MB in $temporary, or $example"
  [ -e "$work/release/install.sh" ] || die 'the archive is not a release for a host' "$example"
  export INSTALL_SHOAL_ARCHIVE="$work/release.tar.gz"
  install_from "$work/release"
}

if [ "$(id -u)" != 0 ]; then
  sudo -n true </dev/null || die "$(id -un) is not root, and cannot use sudo without a password" \
    'connect as root, or run install.sh on the machine and then shoal login here'
  exec sudo -n sh -c "$script"
fi

while IFS= read -r line && [ -n "$line" ]; do export "${line?}"; done

! grep -qs '"isWorker":true' "$state/mesh.json" ||
  die 'this machine is a worker of a mesh, and serves no API' 'sign in to a member of that mesh: shoal login HOST'

# A host keeps its mesh and its version. Its own installer only completes a run that was interrupted.
if [ -e "$state/mesh.json" ] && [ -e "$current/install.sh" ]; then
  shoal host ls >/dev/null 2>&1 || install_from "$current"
  echo 'shoal-login mesh existing'
else
  choose_public_address
  install_upload
  echo 'shoal-login mesh new'
fi

listen=$(setting SHOAL_HTTPS_LISTEN 0.0.0.0:7443)
[ "$listen" != off ] || die 'this host serves no API to other machines' "remove SHOAL_HTTPS_LISTEN from $settings, and restart the agent"
ca=$(shoal cert ca)
token=$(shoal token create "$TOKEN_NAME" --mesh-role admin --description "$TOKEN_DESCRIPTION" --quiet)
echo "shoal-login port ${listen##*:}"
echo "shoal-login ca $(echo "$ca" | base64 | tr -d '\n')"
echo "shoal-login token $token"
