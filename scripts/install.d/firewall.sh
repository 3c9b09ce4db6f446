# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: opens Shoal's ports in ufw or firewalld. A rule is "ufw PORT" or "firewalld KIND=VALUE ZONE".
# The ports of routes come and go, so shoal-network opens those: see agent/traffic/network/core/open-ports.ts.

# Lists the rules that install.sh added. It never removes any other rule.
readonly ADDED_RULES="$ETC/firewall"

active_firewall() {
  if has ufw && LC_ALL=C ufw status 2>/dev/null | grep -qx 'Status: active'; then
    say ufw
  elif has firewall-cmd && firewall-cmd --state >/dev/null 2>&1; then
    say firewalld
  fi
}

installed_firewall() {
  if has firewall-offline-cmd; then say firewalld; elif has ufw; then say ufw; fi
}

public_ports() {
  # A worker dials its members. Its tunnel port lets other workers reach it without a relay.
  if is_worker; then
    ! has_network || say "$(tunnel_port)/udp"
    return
  fi
  for default in MESH=7421 PIECES=7422 VOLUMES=7424 HTTPS=7443 REGISTRY_TLS=5443 SSH=7423; do
    listen=$(setting "SHOAL_${default%=*}_LISTEN" ":${default#*=}")
    case $listen in off | 127.* | localhost:* | '[::1]:'*) ;; *) say "${listen##*:}/tcp" ;; esac
  done
  ! has_network || printf '%s\n' "$(tunnel_port)/udp" 80/tcp 443/tcp
}

wanted_rules() {
  if [ "$FIREWALL" = ufw ]; then
    public_ports | sed 's/^/ufw /'
    return
  fi
  zone=$(zone_of "$ADVERTISE")
  for port in $(public_ports); do say "firewalld port=$port $zone"; done
  has_network || return 0
  # Hosts often advertise a private address, while the names of routes lead to the public one.
  outside=$(default_address)
  outside=$(zone_of "${outside:-$ADVERTISE}")
  [ "$outside" = "$zone" ] || printf 'firewalld port=%s/tcp %s\n' 80 "$outside" 443 "$outside"
  # firewalld also filters forwarded packets. Shoal's own rules decide what may pass through the tunnel.
  say 'firewalld interface=shoalwg trusted'
  say 'firewalld interface=shoalvx trusted'
  # Docker puts the bridge in a zone only if firewalld started first. It fails if the exact name is in another zone, so this is a wildcard.
  say 'firewalld interface=shoal0+ trusted'
}

firewalld_tool() { if [ "$ACTIVE_FIREWALL" = firewalld ]; then firewall-cmd "$@"; else firewall-offline-cmd "$@"; fi; }

zone_of() { # ADDRESS
  interface=$(addresses | awk -v own="$1" '$1 == own { print $2; exit }')
  bound=$(firewalld_tool "--get-zone-of-interface=$interface" 2>/dev/null) || bound=
  say "${bound:-$(firewalld_tool --get-default-zone || say public)}"
}

# Any incoming rule for the port counts, so that a port that the user has restricted stays restricted.
has_rule() { # RULE...
  number=${2#port=} && number=${number%/*}
  if [ "$1" = ufw ]; then
    # Unlike `ufw status`, these files show the ports of application profiles, and the rules of an inactive ufw.
    grep -qsE "^### tuple ### [^ :]+ (${2#*/}|any) ([0-9:]+,)*$number(,[0-9:]+)* .* in(_[^ ]+)?( |\$)" "${ETC%/*}"/ufw/user*.rules
    return
  fi
  case $number in 80) known_as=http ;; 443) known_as=https ;; *) known_as= ;; esac
  firewall_rule query "$@" ||
    firewalld_tool "--zone=$3" --list-rich-rules | grep -qE " port port=\"$number\" protocol=\"${2#*/}\"| service name=\"$known_as\""
}

# firewalld is changed twice instead of reloaded, because a reload drops the rules that other programs added.
firewall_rule() { # query|add|remove RULE...
  case $2-$1 in
    ufw-add) ufw allow "$3" comment Shoal ;;
    ufw-remove) ufw delete allow "$3" ;;
    *) { [ "$ACTIVE_FIREWALL" != firewalld ] || firewall-cmd --permanent "--zone=$4" "--$1-$3"; } && firewalld_tool "--zone=$4" "--$1-$3" ;;
  esac </dev/null
}

# Sets FIREWALL to the firewall in which the ports are open, if any.
# shellcheck disable=SC2086 # a rule is several arguments
open_firewall() {
  FIREWALL=
  [ "$(setting SHOAL_FIREWALL on)" != off ] || return 0
  ACTIVE_FIREWALL=$(active_firewall)
  # An upgrade must not bring back a rule that the user has deleted, or change a firewall that the user has set up.
  if [ "$ACTION" = upgrade ] && { [ -n "$ACTIVE_FIREWALL" ] || [ -e "$ADDED_RULES" ]; }; then return 0; fi
  # An inactive firewall gets the rules too, so that enabling it later does not cut the host off.
  FIREWALL=${ACTIVE_FIREWALL:-$(installed_firewall)}
  [ -n "$FIREWALL" ] || return 0
  rules=$(wanted_rules)
  # A stopped firewalld does not know the zones that NetworkManager assigns, so a rule in another zone may still be needed.
  [ "$FIREWALL:$ACTIVE_FIREWALL" = firewalld: ] || close_firewall "$rules"
  while read -r rule; do
    ! has_rule $rule >/dev/null 2>&1 || continue
    change "add the firewall rule: $rule" || continue
    grep -qsxF "$rule" "$ADDED_RULES" || say "$rule" >>"$ADDED_RULES"
    if [ -n "$ACTIVE_FIREWALL" ]; then
      quietly firewall_rule add $rule
    else
      firewall_rule add $rule >/dev/null || note "warning: could not add the rule. Run install.sh again after you enable $FIREWALL"
    fi
  done <<RULES
$rules
RULES
}

# shellcheck disable=SC2086
close_firewall() { # RULES-TO-KEEP
  while read -r rule; do
    [ -n "$rule" ] || continue
    change "remove the firewall rule: $rule" || continue
    : "${ACTIVE_FIREWALL=$(active_firewall)}"
    firewall_rule remove $rule >/dev/null || note "warning: could not remove the firewall rule: $rule"
    sed -i "\|^$rule\$|d" "$ADDED_RULES"
  done <<RULES
$(grep -svxF "$1" "$ADDED_RULES")
RULES
}

# This is only a warning, because the ingress leaves these ports alone until a route needs them, and may run on other hosts.
check_web_ports() {
  has_ingress && [ "$ACTION" = install ] || return 0
  advice=
  for port in 80 443; do
    ! grep -qs "^listen 0.0.0.0:$port " /run/shoal-ingress/listeners.conf /run/shoal-ingress/stream.conf ||
      ! service_is_running shoal-ingress || continue
    owner=$(port_owner "$port")
    [ -n "$owner" ] || continue
    note "warning: $owner uses port $port, so this host cannot serve routes with a host name there. Other routes are not affected"
    advice='stop and disable it, or move it to another port. Shoal then takes the port by itself.
      If it is the proxy of your containers, move them to Shoal one by one: shoal adopt
      To keep it, serve HTTP routes on other hosts: shoal setting set ingress --selector LABEL==VALUE'
  done
  [ -z "$advice" ] || note "next: $advice"
}

# Names what listens on a TCP port, if anything does.
port_owner() { # PORT
  {
    ! engine_responds || docker -H "unix://$(engine_socket)" ps --format '{{.Names}} {{.Ports}}' 2>/dev/null |
      sed -n "s|^\([^ ]*\) .*:$1->[0-9]*/tcp.*|the container \1|p"
    if has ss; then
      ss -Hltnp "sport = :$1" | sed -e 's/.*("\([^"]*\)",pid=\([0-9]*\).*/\1 (process \2)/' -e t -e 's/.*/another program/'
    elif grep -qsE ":$(printf %04X "$1") 0+:0000 0A " /proc/net/tcp /proc/net/tcp6; then
      say 'another program'
    fi
  } | sed -n 1p | tr -cd '[:print:]'
}
