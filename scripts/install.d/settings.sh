# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: determines and saves the agent's settings.

# Prints a setting: the value from a flag or the environment, else the saved value, else DEFAULT. Proxy variables may be lower case.
setting() { # NAME DEFAULT
  case $1 in
    *_PROXY) eval "value=\${$1:-\${$(printf '%s' "$1" | tr '[:upper:]' '[:lower:]'):-}}" ;;
    *) eval "value=\${$1:-}" ;;
  esac
  [ -n "$value" ] || value=$(sed -n "s/^$1=//p" "$ETC/env" 2>/dev/null | tail -n 1)
  printf '%s' "${value:-$2}"
}

# Prints the addresses that other machines could reach, each with its interface. IPv4 addresses come first.
addresses() {
  ip -o addr show scope global 2>/dev/null | awk '
    $2 !~ /^(lo$|docker|br-|veth|virbr|cni|flannel|shoal)/ && !/ shoalvip/ { sub("/.*", "", $4); print ($3 == "inet" ? 0 : 1), $4, $2 }' |
    sort -s -n | cut -d ' ' -f 2-
}

default_address() {
  ip -o route get 192.0.2.1 2>/dev/null | sed -n 's/.* src \([^ ]*\).*/\1/p'
}

# Sets ADVERTISE. Prompts only if there are several addresses, none is configured, and a terminal is attached. If there is only one
# address, it is not saved: it may change, and the agent announces its current address to the other hosts.
choose_address() {
  ADVERTISE=$(setting SHOAL_ADVERTISE '')
  [ -z "$ADVERTISE" ] || return 0
  found=$(addresses)
  [ -n "$found" ] || die 'this machine has no address that other hosts could reach' 'set one with --advertise ADDRESS'
  ADVERTISE=$(default_address)
  case $(printf '%s\n' "$found" | awk '$1 !~ /:/' | wc -l) in
    0 | 1) ADVERTISE=$(printf '%s\n' "$found" | sed -n '1s/ .*//p') && return ;;
  esac
  note 'This machine has several addresses. Other hosts will use one of them to reach it:'
  printf '%s\n' "$found" | sed 's/^\([^ ]*\) \(.*\)/  \1  on \2/' >&2
  if [ -t 0 ] && [ -t 2 ] && [ "$DRY_RUN" = no ]; then
    printf 'Which one? [%s] ' "$ADVERTISE" >&2
    read -r reply
    ADVERTISE=${reply:-$ADVERTISE}
  fi
  [ -n "$ADVERTISE" ] || die 'cannot choose an address, because there is no default route' 'set one with --advertise ADDRESS'
  printf '%s\n' "$found" | grep -q "^$ADVERTISE " || die "$ADVERTISE is not in the list" 'set an address with --advertise ADDRESS'
  note "using $ADVERTISE. To change it, run: sh install.sh --advertise ADDRESS"
  SHOAL_ADVERTISE=$ADVERTISE
}

# Fails early if another program uses a port that the agent needs.
check_ports() {
  if service_is_running shoal || ! has ss; then return 0; fi
  for default in SHOAL_API_LISTEN=127.0.0.1:7420 SHOAL_MESH_LISTEN=0.0.0.0:7421 SHOAL_PIECES_LISTEN=0.0.0.0:7422 \
    SHOAL_HTTPS_LISTEN=0.0.0.0:7443 SHOAL_REGISTRY_TLS_LISTEN=0.0.0.0:5443 SHOAL_SSH_LISTEN=0.0.0.0:7423 \
    SHOAL_VOLUMES_LISTEN=0.0.0.0:7424 SHOAL_REGISTRY_LISTEN=127.0.0.1:5000 SHOAL_MIRROR_LISTEN=127.0.0.1:5001; do
    name=${default%%=*}
    listen=$(setting "$name" "${default#*=}")
    port=${listen##*:}
    [ "$listen" != off ] || continue
    ss -Hltn "sport = :$port" | awk -v own="${listen%:*}" '
      { sub(/:[0-9]+$/, "", $4) }
      $4 == own || own ~ /^(0\.0\.0\.0|\[::\])$/ || $4 ~ /^(0\.0\.0\.0|\*|\[::\])$/ { taken = 1 }
      END { exit !taken }' || continue
    die "another program listens on port $port, which the agent needs ($name)" \
      "stop that program, or choose another port in a root shell: export $name=${listen%:*}:PORT. Then run the same command again"
  done
}

check_network_settings() {
  case $(setting SHOAL_API_LISTEN 127.0.0.1:7420) in
    127.* | localhost:* | '[::1]:'*) ;;
    *) usage_error 'SHOAL_API_LISTEN must be a loopback address such as 127.0.0.1:7420. Other machines use SHOAL_HTTPS_LISTEN' ;;
  esac
  case $(setting SHOAL_NETWORK on) in
    on) ;;
    off) return 0 ;;
    *) usage_error 'SHOAL_NETWORK must be "on" or "off"' ;;
  esac
  has ss && ! ip link show shoalwg >/dev/null 2>&1 || return 0
  port=$(tunnel_port)
  [ -z "$(ss -Hlun "sport = :$port")" ] || die "another program uses UDP port $port, which WireGuard needs (SHOAL_NETWORK_PORT)" \
    'stop that program, or choose another port in a root shell: export SHOAL_NETWORK_PORT=PORT. Then run the same command again'
}

tunnel_port() { setting SHOAL_NETWORK_PORT 7423; }

# Prints the ports that other hosts connect to.
peer_ports() {
  mesh=$(setting SHOAL_MESH_LISTEN :7421) pieces=$(setting SHOAL_PIECES_LISTEN :7422) volumes=$(setting SHOAL_VOLUMES_LISTEN :7424)
  printf 'TCP %s, %s and %s' "${mesh##*:}" "${pieces##*:}" "${volumes##*:}"
  ! has_network || printf ', UDP %s' "$(tunnel_port)"
}

# Prints the end of the firewall advice: the ports that clients connect to.
client_ports() {
  ports=$(! has_network || echo '80, 443')
  for listen in "$(setting SHOAL_REGISTRY_TLS_LISTEN :5443)" "$(setting SHOAL_SSH_LISTEN :7423)" "$(setting SHOAL_HTTPS_LISTEN :7443)"; do
    [ "$listen" = off ] || ports=${ports:+$ports, }${listen##*:}
  done
  printf '%s' "${ports:+, and TCP $ports from clients and joining hosts}"
}

host_name() { setting SHOAL_NAME "$(uname -n)" | sed 's/\..*//' | tr 'A-Z_' 'a-z-'; }

admitted_name() { sed -n 's/.*"name":"\([^"]*\)".*/\1/p' "$STATE/mesh.json" 2>/dev/null || :; }

# A member cannot be renamed: it keeps the name it joined with.
check_name() {
  [ "$REJOIN" = no ] || return 0
  admitted=$(admitted_name)
  # A worker is named by its token, so the command that it joined with can be run again.
  if [ -n "$admitted" ] && is_worker; then SHOAL_NAME=$admitted; fi
  [ -z "${SHOAL_NAME:-}" ] || [ -z "$admitted" ] || [ "$(host_name)" = "$admitted" ] ||
    die "this host joined its mesh as '$admitted' and cannot be renamed" 'omit the name, or run install.sh uninstall --purge and join again'
}

write_settings() {
  name=$(host_name)
  wanted=$(
    for key in $SETTINGS; do
      case $key in
        SHOAL_NAME) value=$name ;;
        SHOAL_API_LISTEN) value=$(setting "$key" 127.0.0.1:7420) ;;
        SHOAL_DOCKER_SOCKET) value=$(engine_socket) ;;
        *) value=$(setting "$key" '') ;;
      esac
      [ -z "$value" ] || printf '%s=%s\n' "$key" "$value"
    done
    # Keep any lines that the user added.
    grep -vE "^($(printf '%s' "$SETTINGS" | tr -s ' \n' '|'))=" "$ETC/env" 2>/dev/null || :
  )
  [ "$wanted" != "$(cat "$ETC/env" 2>/dev/null)" ] || return 0
  change "write the settings to $ETC/env" || return 0
  mkdir -p "$ETC"
  (umask 077 && printf '%s\n' "$wanted" >"$ETC/env.new")
  mv "$ETC/env.new" "$ETC/env"
  RESTART=yes
}
