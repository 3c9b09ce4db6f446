# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: installs Debian packages and starts the Docker engine.

readonly POLICY=/usr/sbin/policy-rc.d

install_requirements() {
  missing=
  has curl || missing="$missing curl"
  has ip || missing="$missing iproute2"
  has rsync || missing="$missing rsync"
  has socat || missing="$missing socat"
  has setsid || missing="$missing util-linux"
  [ -e /etc/ssl/certs/ca-certificates.crt ] || missing="$missing ca-certificates"
  if needs_build && [ -z "${INSTALL_SHOAL_NODE_MODULES:-}" ]; then
    has node || missing="$missing nodejs"
    has npm || missing="$missing npm"
  fi
  engine_responds || has dockerd || missing="$missing docker.io"
  # On a kernel with AppArmor, Docker needs apparmor_parser to start containers, but its package only recommends it.
  [ "$(cat /sys/module/apparmor/parameters/enabled 2>/dev/null)" != Y ] || has apparmor_parser || missing="$missing apparmor"
  ! has_network || missing=$missing$(missing_network_packages)
  [ -n "$missing" ] || return 0
  change "install$missing from Debian" || return 0
  export DEBIAN_FRONTEND=noninteractive
  quietly apt-get update -q
  # Keep apt from starting Debian's nginx on port 80, and from reloading an nginx that is already running.
  if [ ! -e "$POLICY" ]; then
    CLEANUP="$CLEANUP $POLICY"
    printf '#!/bin/sh\nexit 101\n' >"$POLICY" && chmod 755 "$POLICY"
  fi
  status=0
  # shellcheck disable=SC2086
  (quietly apt-get install -q -y --no-install-recommends --no-remove -o DPkg::Lock::Timeout=120 $missing) || status=$?
  case $CLEANUP in *"$POLICY"*) rm "$POLICY" ;; esac
  undo_nginx_setup "$missing "
  [ "$status" = 0 ] || exit "$status"
}

missing_network_packages() {
  while read -r file package; do
    [ -e "$file" ] || printf ' %s' "$package"
  done <<'PACKAGES'
/usr/sbin/nft nftables
/usr/sbin/iptables iptables
/usr/sbin/conntrack conntrack
/usr/bin/wg wireguard-tools
/usr/bin/wireguard-go wireguard-go
/bin/ping iputils-ping
/usr/bin/openssl openssl
/usr/sbin/nginx nginx
/usr/lib/nginx/modules/ndk_http_module.so libnginx-mod-http-ndk
/usr/lib/nginx/modules/ngx_http_lua_module.so libnginx-mod-http-lua
/usr/share/lua/5.1/cjson/util.lua lua-cjson
PACKAGES
}

# Shoal only needs nginx's files. It runs its own instance, so the packages that it added must not enable anything.
undo_nginx_setup() { # PACKAGES, with a space before and after each
  case $1 in *' nginx '*)
    ! has_systemd || systemctl stop nginx.service 2>/dev/null || :
    update-rc.d nginx disable 2>/dev/null || :
    ;;
  esac
  for module in ndk lua; do
    case $1 in *" libnginx-mod-http-$module "*) rm -f /etc/nginx/modules-enabled/*-mod-http-"$module".conf ;; esac
  done
}

# Shows the output of a command only when it fails.
quietly() {
  if ! output=$("$@" 2>&1); then
    note "$output"
    die "command failed: $*" 'fix the error above, then run install.sh again. Completed steps are skipped'
  fi
}

engine_socket() { setting SHOAL_DOCKER_SOCKET "$ENGINE_SOCKET"; }
# Without --noproxy, curl uses a configured proxy even for a Unix socket.
engine_responds() {
  has curl && curl -sf --noproxy '*' --max-time 10 --unix-socket "$(engine_socket)" http://engine/_ping >/dev/null 2>&1
}

skips_start() { [ "${INSTALL_SHOAL_SKIP_START:-}" = true ]; }

start_engine() {
  if engine_responds || skips_start; then return; fi
  change 'start the Docker engine' || return 0
  if has_systemd; then
    systemctl enable --quiet --now docker.service
  else
    supervise docker dockerd -H "unix://$(engine_socket)"
  fi
  wait_for 60 engine_responds ||
    die 'the Docker engine does not respond' 'check journalctl -u docker or /var/log/shoal/docker.log'
}

wait_for() { # SECONDS CONDITION...
  deadline=$(($(date +%s) + $1))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$deadline" ] || return 1
    sleep 0.5
  done
}
