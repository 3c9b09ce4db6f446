# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: opens Shoal's ports in ufw or firewalld. A rule is "ufw PORT" or "firewalld KIND=VALUE ZONE".

# Lists the rules that install.sh added. It never removes any other rule.
readonly ADDED_RULES="$ETC/firewall"

active_firewall() {
  if has ufw && LC_ALL=C ufw status 2>/dev/null | grep -qx 'Status: active'; then
    say ufw
  elif has firewall-cmd && firewall-cmd --state >/dev/null 2>&1; then
    say firewalld
  fi
}

public_ports() {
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
  interface=$(addresses | awk -v own="$ADVERTISE" '$1 == own { print $2; exit }')
  zone=$(firewall-cmd "--get-zone-of-interface=$interface" 2>/dev/null) || zone=$(firewall-cmd --get-default-zone)
  for port in $(public_ports); do say "firewalld port=$port $zone"; done
  # firewalld also filters forwarded packets. Shoal's own rules decide what may pass through the tunnel.
  ! has_network || say 'firewalld interface=shoalwg trusted'
}

# firewalld is changed twice instead of reloaded, because a reload drops the rules that other programs added.
firewall_rule() { # query|add|remove RULE...
  case $2-$1 in
    # Any rule for the port counts, so that a port that the user has restricted stays restricted.
    ufw-query) LC_ALL=C ufw status | grep -qE "^([0-9.:a-f]+ )?([0-9]+,)*${3%/*}(,[0-9]+)*(/${3#*/})? " ;;
    ufw-add) ufw allow "$3" comment Shoal ;;
    ufw-remove) ufw delete allow "$3" ;;
    *) firewall-cmd --permanent "--zone=$4" "--$1-$3" && firewall-cmd "--zone=$4" "--$1-$3" ;;
  esac </dev/null
}

# Sets FIREWALL to the firewall in which the ports are open, if any.
# shellcheck disable=SC2086 # a rule is several arguments
open_firewall() {
  FIREWALL=
  [ "$ACTION" = upgrade ] || [ "$(setting SHOAL_FIREWALL on)" = off ] || FIREWALL=$(active_firewall)
  [ -n "$FIREWALL" ] || return 0
  rules=$(wanted_rules)
  close_firewall "$rules"
  while read -r rule; do
    ! firewall_rule query $rule >/dev/null 2>&1 || continue
    change "add the firewall rule: $rule" || continue
    grep -qsxF "$rule" "$ADDED_RULES" || say "$rule" >>"$ADDED_RULES"
    quietly firewall_rule add $rule
  done <<RULES
$rules
RULES
}

# shellcheck disable=SC2086
close_firewall() { # RULES-TO-KEEP
  while read -r rule; do
    [ -n "$rule" ] || continue
    change "remove the firewall rule: $rule" || continue
    firewall_rule remove $rule >/dev/null || note "warning: could not remove the firewall rule: $rule"
    sed -i "\|^$rule\$|d" "$ADDED_RULES"
  done <<RULES
$(grep -svxF "$1" "$ADDED_RULES")
RULES
}
