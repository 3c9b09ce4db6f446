# shellcheck shell=sh
# Downloads Shoal from a member of a mesh, verifies it, installs it and joins the mesh. It runs as root, and always exits.
# Its input is the token's secret, and its arguments are options of install.sh.
#
# join-script.ts puts these variables before it, so that the fingerprint of the join command covers them:
#   url        the member that serves the downloads
#   mesh       the mesh's ID
#   ca         the mesh's CA certificate
#   checksums  a line `PLATFORM SHA256` for each release archive
# shellcheck disable=SC2154
set -e
again='then run the same command again'

die() {
  printf 'error: %s\nnext: %s\n' "$1" "$2" >&2
  exit 1
}

# Trusts only the mesh's CA. curl reads the secret from a pipe.
download() { # PATH FILE
  status=$(printf 'header = "Authorization: Bearer %s"\n' "$secret" |
    curl -q -sS -K - --noproxy '*' --cacert "$downloads/ca.pem" --capath "$downloads" --connect-timeout 15 --speed-time 60 \
      --retry 2 -o "$downloads/$2" -w '%{http_code}' "$url/v1/join/$1") || case $? in
    23) die "cannot write to $downloads" "free some disk space, $again" ;;
    60) die "cannot verify the certificate of $url" "check this machine's clock, $again" ;;
    *) die "the download from $url failed" "check the network and the member, $again" ;;
  esac
  mv "$downloads/$2" "$work/$2" || die "cannot write to $work" "free some disk space, $again"
  [ "$status" = 200 ] ||
    die "$(sed -n 's/.*"detail":"\([^"]*\)".*/\1/p' "$work/$2") (HTTP $status)" 'create a new command: shoal host add'
}

read -r secret
case $(uname -sm) in
  'Linux x86_64') platform=linux-x64 ;;
  'Linux aarch64' | 'Linux arm64') platform=linux-arm64 ;;
  *) die "Shoal does not run on $(uname -sm)" 'use Linux on x86-64 or arm64' ;;
esac
checksum=$(printf '%s\n' "$checksums" | sed -n "/^$platform /{s///p;q;}")
[ -n "$checksum" ] || die "the mesh has no release for $platform" \
  "upload one for the version that the mesh runs (shoal mesh release add shoal-VERSION-$platform.tar.gz), then run shoal host add again"

state=$SHOAL_TEST_ROOT/var/lib/shoal
[ ! -e "$state/mesh.json" ] || grep -qF "$mesh" "$state/mesh.json" ||
  die 'this machine is a member of another mesh' "remove it with: sh /opt/shoal/current/install.sh uninstall --purge, $again"

# /tmp is often small or mounted noexec. The name is fixed, so that a rerun removes what a killed run left.
parent=$SHOAL_TEST_ROOT/opt/shoal
work=$parent/.join
umask 022
mkdir -p "$work"
chmod 700 "$work"
exec 9<"$work"
flock -n 9 || die 'another installation is running' "wait until it ends, $again"
# AppArmor 5 lets curl use files only in home and temporary directories.
temporary=${TMPDIR:-$SHOAL_TEST_ROOT/var/tmp}
downloads=$(mktemp -d "$temporary/shoal-join.XXXXXX") || die "cannot write to $temporary" "free some disk space, $again"
trap 'rm -rf "$work" "$downloads"; rmdir "$parent" 2>/dev/null || true' EXIT
trap 'exit 130' INT HUP TERM
rm -rf "$work/release"
printf %s "$ca" >"$downloads/ca.pem" || die "cannot write to $downloads" "free some disk space, $again"

# A machine that has an identity may have used the token itself, in a run that was interrupted.
if [ -e "$state/identity.key" ]; then resume=true; else resume=false; fi
download "token?resume=$resume" token
echo "- download the release for $platform from $url"
download "archives/$checksum" release.tar.gz
sha256sum <"$work/release.tar.gz" | grep -q "^$checksum " ||
  die 'the release does not match its checksum, so nothing was installed' 'run shoal host add on another member'

hash tar gzip 2>/dev/null || dnf -y install tar gzip || die 'tar or gzip is missing' "install both, $again"
mkdir "$work/release"
tar -xzf "$work/release.tar.gz" -C "$work/release" --strip-components 1 --no-same-owner ||
  die "cannot unpack the release in $work" "free some disk space, $again"
export INSTALL_SHOAL_FROM_MESH=true
SHOAL_TOKEN_FILE=$work/token INSTALL_SHOAL_ARCHIVE=$work/release.tar.gz sh "$work/release/install.sh" --join "$@" 9<&-
exit
