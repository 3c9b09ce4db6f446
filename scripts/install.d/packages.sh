# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: installs missing programs with apt or dnf. On other distributions, it names them.

readonly POLICY=/usr/sbin/policy-rc.d POLICY_MARK='# Written by the installer of Shoal.'
readonly NGINX_MODULES=/usr/lib/nginx/modules
# Lists the packages that apt is installing, so that a rerun can finish an interrupted installation.
readonly PENDING_PACKAGES="$PREFIX/pending-packages"

install_packages() {
  if has apt-get; then MANAGER=apt; elif has dnf; then MANAGER=dnf; else MANAGER=none; fi
  missing=$(cat "$PENDING_PACKAGES" 2>/dev/null || :)
  find_missing
  [ -n "$missing" ] || { add_optional_programs && return 0; }
  [ "$MANAGER" != none ] || die "these programs are missing:$missing" 'install them, then run the same command again'
  change "install$missing with $MANAGER (can take a few minutes)" || return 0
  "install_with_$MANAGER" </dev/null
  add_optional_programs
}

# Apps run without these, so a failure stops neither an installation nor an upgrade.
add_optional_programs() {
  add_restic
  ! has_ingress || add_optional 'DNS updates by RFC 2136' nsupdate bind9-dnsutils bind-utils
}

# RHEL has restic only in EPEL, and that of Ubuntu 22.04 is too old. So a release includes one, unless it was built without Debian's mirror.
add_restic() {
  [ ! -e "$SOURCE/restic/restic" ] || return 0
  add_optional 'Backups of volumes' restic restic
  case $(restic version 2>/dev/null) in
    'restic 0.'[0-9].* | 'restic 0.1'[0-3].*) note 'warning: backups of volumes need restic 0.14 or later. Put a newer one in /usr/local/bin, or install a release' ;;
    '') [ "$MANAGER" != none ] || has restic || note 'warning: backups of volumes need restic. Install it, or install a release of Shoal, which includes it' ;;
  esac
}

add_optional() { # FEATURE PROGRAM APT-PACKAGE [DNF-PACKAGE]
  if has "$2" || [ "$MANAGER" = none ]; then return 0; fi
  missing=
  need "$2" "$3" "${4:-}"
  change "install$missing with $MANAGER" || return 0
  { { [ "$MANAGER" = dnf ] || [ -n "${IS_APT_UPDATED:-}" ] || timeout 60 apt-get update -q >/dev/null 2>&1; } &&
    IS_APT_UPDATED=yes && ("install_with_$MANAGER"); } </dev/null ||
    note "warning: cannot install$missing. $1 need it on every host"
}

has_stream_module() { [ -e "$NGINX_MODULES/ngx_stream_module.so" ]; }

need() { # PROGRAM APT-PACKAGE [DNF-PACKAGE]
  ! has "$1" || return 0
  case $MANAGER in apt) add_missing "$2" ;; dnf) add_missing "${3:-$2}" ;; *) add_missing "$1" ;; esac
}

add_missing() { case "$missing " in *" $1 "*) ;; *) missing="$missing $1" ;; esac; }

find_missing() {
  for program in curl tar gzip rsync socat; do need "$program" "$program"; done
  need cmp diffutils
  need find findutils
  need ip iproute2 iproute
  for program in flock nsenter prlimit setpriv setsid; do need "$program" util-linux; done
  need git git git-core
  need ssh openssh-client openssh-clients
  [ "$MANAGER" != apt ] || [ -e /etc/ssl/certs/ca-certificates.crt ] || add_missing ca-certificates
  find_missing_library
  find_missing_engine
  has_network || return 0
  need nft nftables
  need iptables iptables
  need conntrack conntrack conntrack-tools
  need wg wireguard-tools
  need ping iputils-ping iputils
  need openssl openssl
  need useradd passwd shadow-utils
  if ! has_kernel_wireguard; then
    [ "$MANAGER" != dnf ] || has wireguard-go || die 'this kernel cannot load WireGuard' \
      'use RHEL 9 or later without FIPS mode, install wireguard-go, or set SHOAL_NETWORK=off'
    need wireguard-go wireguard-go
  fi
  find_missing_nginx
}

# Node.js needs this library, which a minimal system lacks.
find_missing_library() {
  if ! has ldconfig || ldconfig -p | grep -q 'libatomic\.so\.1 '; then return 0; fi
  if [ "$MANAGER" = apt ]; then add_missing libatomic1; else add_missing libatomic; fi
}

# A module can exist and refuse to load, as RHEL's does in FIPS mode.
has_kernel_wireguard() {
  [ "$DRY_RUN" = no ] || set -- --dry-run
  [ -d /sys/module/wireguard ] || modprobe "$@" --quiet wireguard 2>/dev/null
}

find_missing_engine() {
  case $(docker --version 2>/dev/null) in
    podman*) die 'the docker command on this machine runs Podman, but Shoal needs Docker Engine' \
      'remove the package podman-docker, then run the same command again' ;;
  esac
  # engine_responds needs socat, which may still be missing.
  if has dockerd || engine_responds || root_docker version >/dev/null 2>&1; then
    [ "$MANAGER" != apt ] || has docker || is_member || ! apt_offers docker-cli || add_missing docker-cli
    return 0
  fi
  [ ! -e /snap/bin/docker ] || { refuse_snap && return 0; }
  package=
  [ "$MANAGER" != dnf ] || package=$(dnf_engine_package) || die 'no configured dnf repository has Docker Engine' \
    "add Docker's repository (https://docs.docker.com/engine/install/rhel/), then run the same command again"
  need dockerd docker.io "$package"
  [ "$MANAGER" != dnf ] || return 0
  # On a kernel with AppArmor, Docker needs apparmor_parser to start containers, but its package only recommends it.
  [ "$(cat /sys/module/apparmor/parameters/enabled 2>/dev/null)" != Y ] || need apparmor_parser apparmor
}

# Tries the names that Docker, Fedora and Amazon Linux use. "dnf install docker" is not enough: on RHEL it installs Podman.
dnf_engine_package() {
  for package in docker-ce moby-engine docker; do
    if dnf -q -y list "$package" >/dev/null 2>&1; then say "$package" && return 0; fi
  done
  return 1
}

apt_offers() { LC_ALL=C apt-cache policy "$1" 2>/dev/null | grep -q 'Candidate: [0-9]'; }

# Without nginx's Lua module, the ingress runs from the image in the release.
find_missing_nginx() {
  [ "$MANAGER" = apt ] && ! is_worker || return 0
  if [ ! -e "$NGINX_MODULES/ngx_http_lua_module.so" ]; then
    # A member already has an ingress that works.
    [ ! -e "$STARTED/shoal-ingress" ] || return 0
    [ "$DRY_RUN" = yes ] || { apt_update && apt_offers libnginx-mod-http-lua; } || return 0
    add_missing libnginx-mod-http-lua
  fi
  need nginx nginx
  [ -e "$NGINX_MODULES/ndk_http_module.so" ] || add_missing libnginx-mod-http-ndk
  has_stream_module || add_missing libnginx-mod-stream
  [ -e /usr/share/lua/5.1/cjson/util.lua ] || add_missing lua-cjson
}

apt_update() {
  [ -z "${IS_APT_UPDATED:-}" ] || return 0
  say '- update the package lists'
  # At first boot, another apt often holds the lock on the lists, and apt-get update cannot wait for it.
  wait_for 30 try_apt_update || quietly apt-get update -q
  IS_APT_UPDATED=yes
}

try_apt_update() { apt-get update -q >/dev/null 2>&1 || ! sleep 3; }

install_with_apt() {
  # On Ubuntu, needrestart would restart services after apt, including the shoal-upgrade that runs this script.
  export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1
  apt_update
  # Since Debian 13, the docker command is a separate package.
  case $missing in *docker.io*) ! apt_offers docker-cli || add_missing docker-cli ;; esac
  # Keep apt from starting Debian's nginx on port 80, and from reloading an nginx that is already running.
  if [ ! -e "$POLICY" ]; then
    CLEANUP="$CLEANUP $POLICY"
    printf '#!/bin/sh\n%s\nexit 101\n' "$POLICY_MARK" >"$POLICY" && chmod 755 "$POLICY"
  fi
  [ ! -e "$PENDING_PACKAGES" ] || dpkg --configure -a >/dev/null 2>&1 || :
  mkdir -p "$PREFIX"
  say "$missing" >"$PENDING_PACKAGES"
  status=0
  # shellcheck disable=SC2086
  (quietly apt-get install -q -y --fix-broken --no-install-recommends --no-remove -o DPkg::Lock::Timeout=120 \
    -o APT::Keep-Downloaded-Packages=false $missing) || status=$?
  undo_apt_setup
  if [ "$status" = 0 ] || [ -z "$(dpkg --audit)" ]; then rm "$PENDING_PACKAGES"; fi
  [ "$status" = 0 ] || exit "$status"
}

# Shoal only needs nginx's files. It runs its own instance, so the packages that it added must not enable anything.
undo_apt_setup() {
  ! grep -qsxF "$POLICY_MARK" "$POLICY" || rm "$POLICY"
  added="$(cat "$PENDING_PACKAGES" 2>/dev/null || :) "
  case $added in *' nginx '*)
    ! has_systemd || systemctl stop nginx.service 2>/dev/null || :
    update-rc.d nginx disable 2>/dev/null || :
    ;;
  esac
  for module in http-ndk http-lua stream; do
    case $added in *" libnginx-mod-$module "*) rm -f /etc/nginx/modules-enabled/*-mod-"$module".conf ;; esac
  done
}

# Without --allowerasing, dnf reports a conflict with Podman's runc instead of removing the user's packages.
install_with_dnf() {
  # shellcheck disable=SC2086
  quietly dnf install -y --setopt=install_weak_deps=False $missing
}
