# shellcheck shell=bash
# Network faults are stored in one file and applied to the switch. Hosts cannot see or undo them, and they survive a power cut.
# Each line of $STATE/switch/conditions is one of:
#   down HOST | drop FROM TO | loss HOST PERCENT | limit HOST RATE | mtu HOST BYTES

network_conditions() { cat "$STATE/switch/conditions" 2>/dev/null || true; }

# Replaces the lines that match REGEX by LINE... and applies the file.
network_set() { # REGEX [LINE...]
  local regex=$1 lines
  shift
  lines=$(network_conditions | grep -vxE "$regex" || true)
  printf '%s\n' ${lines:+"$lines"} "$@" >"$STATE/switch/conditions.new"
  mv "$STATE/switch/conditions.new" "$STATE/switch/conditions"
  network_apply_rules
}

# The drop rules apply to all packets that the bridge forwards, including those of containers and overlay networks.
network_apply_rules() {
  local rules
  rules=$(network_rules)
  switch_run iptables-restore <<<"$rules"
  switch_run ip6tables-restore <<<"$rules"
}

network_rules() {
  local what host value
  echo '*filter'
  echo ':FORWARD ACCEPT'
  while read -r what host value; do
    case $what in
      drop) echo "-A FORWARD -m physdev --physdev-in $host --physdev-out $value -j DROP" ;;
      loss)
        value=$((value / 100)).$(printf %02d $((value % 100)))
        echo "-A FORWARD -m physdev --physdev-in $host -m statistic --mode random --probability $value -j DROP"
        echo "-A FORWARD -m physdev --physdev-out $host -m statistic --mode random --probability $value -j DROP"
        ;;
    esac
  done < <(network_conditions)
  echo COMMIT
}

network_link() { if network_conditions | grep -qx "down $1"; then echo down; else echo up; fi; } # HOST

# Prints HOST's bandwidth limit, if it has one.
network_limit() { network_conditions | sed -n "s/^limit $1 //p"; } # HOST

# Limits what HOST receives (on the switch port) and what it sends (on its eth0). The burst size must cover about 10 ms on a fast
# link. Slow links get a smaller one, because there the same size would be a whole second of traffic.
network_apply_limit() { # HOST RATE
  local burst=256kb
  case $2 in
    *[0-9][0-9][0-9][0-9][0-9]kbit) ;; # 10 Mbit/s and more
    *kbit | [1-9]mbit) burst=32kb ;;
  esac
  local shape=(root tbf rate "$2" burst "$burst" latency 50ms)
  switch_run tc qdisc replace dev "$1" "${shape[@]}"
  host_net "$1" tc qdisc replace dev eth0 "${shape[@]}"
}

network_mtu() { network_conditions | sed -n "s/^mtu $1 //p" | grep . || echo 1500; } # HOST

# Sets the MTU on both ends of HOST's link. The switch drops larger packets for HOST without sending an ICMP error.
network_set_mtu() { # HOST BYTES
  network_set "mtu $1 .*" "mtu $1 $2"
  host_is_on "$1" && switch_has_port "$1" || return 0
  switch_run ip link set "$1" mtu "$2"
  host_net "$1" ip link set eth0 mtu "$2"
}

network_remove_limit() { # HOST
  switch_run tc qdisc del dev "$1" root 2>/dev/null || true
  host_net "$1" tc qdisc del dev eth0 root 2>/dev/null || true
}
