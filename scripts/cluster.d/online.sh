# shellcheck shell=bash
# A way out for the hosts. The switch becomes their router, and slirp4netns makes their connections as an ordinary program of this
# machine would. That needs no interface, route or firewall rule on this machine.
#
# - Hosts reach what this machine reaches, except this machine itself and link-local addresses, such as a cloud's metadata service.
# - Of its loopback interface, they reach only the DNS resolver and the ports in $DATA/online, both at the switch's address.

# slirp4netns forwards the address .2 of its network to the loopback interface, and .3 to the resolver. No real network uses this range.
readonly SLIRP_NETWORK=192.0.2 ONLINE_PROGRAMS='slirp4netns slirp4netns'

cluster_is_online() { [[ -f $DATA/online ]]; }

command_online() { # [--allow-port PORT]...
  local ports=() host
  while (($# > 0)); do
    [[ $1 == --allow-port && ${2-} =~ ^[1-9][0-9]{0,4}$ && $2 -le 65535 ]] ||
      usage_error 'online takes only --allow-port PORT, with a port from 1 to 65535'
    ports+=("$2")
    shift 2
  done
  [[ -c /dev/net/tun ]] || die 'this machine has no /dev/net/tun' 'modprobe tun'
  require_programs <<<"$ONLINE_PROGRAMS"
  faults_check
  echo "${ports[*]}" >"$DATA/online"
  process_end "$STATE/switch/slirp" KILL 5
  online_start
  cluster_write_resolver
  for host in $(host_names); do
    if host_is_on "$host" && ! host_has_nat "$host"; then online_add_route "$host"; fi
  done
}

online_add_route() { # HOST
  if cluster_is_online; then host_net "$1" ip route replace default via "$(switch_gateway)"; fi
}

online_start() {
  local ports closed=(--disable-host-loopback)
  cluster_is_online || return 0
  read -ra ports <"$DATA/online"
  ((${#ports[@]} == 0)) || closed=()
  switch_add_gateway
  online_rules "${ports[@]}" | switch_run nft -f -
  switch_run tee /proc/sys/net/ipv4/ip_forward <<<1 >/dev/null
  process_is_running "$STATE/switch/slirp" && return
  (
    cgroup_join switch init
    process_detach "$DATA/online.log"
    exec sh -c "$IN_BACKGROUND" sh "$PARTS/record" "$STATE/switch/slirp" slirp4netns --configure --enable-seccomp "${closed[@]}" \
      --cidr "$SLIRP_NETWORK.0/24" "$(process_pid "$STATE/switch/init")" uplink
  )
  wait_until "$START_TIMEOUT_S" online_has_route || die "slirp4netns did not start:"$'\n'"$(tail -n 5 "$DATA/online.log")"
}

online_has_route() { [[ $(switch_run ip route show default) ]]; }

online_rules() { # PORT...
  local gateway port address
  gateway=$(switch_gateway)
  cat <<NFT
table ip online
delete table ip online
table ip online {
  chain prerouting {
    type nat hook prerouting priority -100
    ip daddr $gateway meta l4proto { tcp, udp } th dport 53 dnat to $SLIRP_NETWORK.3
    $(for port; do echo "ip daddr $gateway tcp dport $port dnat to $SLIRP_NETWORK.2"; done)
  }
  chain postrouting { type nat hook postrouting priority 100; oifname uplink masquerade; }
  chain forward {
    type filter hook forward priority 0
    oifname != uplink accept
    ct status dnat accept
    ip daddr { 0.0.0.0/8, 127.0.0.0/8, 169.254.0.0/16, $SLIRP_NETWORK.0/24 } reject
    $(for address in $(ip -4 -oneline address show | awk '{ print $4 }'); do echo "ip daddr ${address%/*} reject"; done)
  }
}
NFT
}
