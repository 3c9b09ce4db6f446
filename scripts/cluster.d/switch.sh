# shellcheck shell=bash
# The switch is a bridge in its own network namespace, which one sleeping process keeps alive. Its ports are named after the
# hosts, so a rule reads like "in h1 out h2 drop". It adds nothing to this machine's own network.

switch_run() { nsenter --target "$(process_pid "$STATE/switch/init")" --net -- "$@"; }
switch_is_running() { process_is_running "$STATE/switch/init"; }
switch_has_port() { switch_run_at_port "$1" ip link show "$1" >/dev/null 2>&1; } # HOST
switch_has_cubic() { grep -qw cubic /proc/sys/net/ipv4/tcp_available_congestion_control; }

# Runs a command where HOST is plugged in: on its router, or else on the switch.
switch_run_at_port() { # HOST COMMAND...
  if host_has_nat "$1"; then nat_is_running "$1" && nat_run "$@"; else switch_run "${@:2}"; fi
}

switch_up() {
  if [[ -f $STATE/switch/ready ]] && switch_is_running; then return; fi
  switch_remove
  mkdir -p "$STATE/switch"
  cgroup_make switch
  switch_start_namespace "$STATE/switch/init"
  # Use a fixed MAC address. By default a bridge takes the lowest one of its ports, and changes it when that port is removed.
  switch_run ip -batch - <<IP
link set lo up
link add bridge address $(switch_mac 255) type bridge
link set bridge up
IP
  : >"$STATE/switch/ready"
}

# The switch has an address of its own only for the load balancer and the way out.
switch_gateway() { echo "$(<"$DATA/subnet").254"; }
switch_add_gateway() { switch_run ip address replace "$(switch_gateway)/24" dev bridge; }

# Starts a process that keeps a new network namespace alive until the switch is removed.
switch_start_namespace() { # RECORD
  (
    cgroup_join switch init
    process_detach "$STATE/switch/log"
    exec unshare --net -- sh -c "$IN_BACKGROUND" sh "$PARTS/record" "$1" sleep infinity
  )
  wait_until "$START_TIMEOUT_S" process_is_running "$1" || die "the switch did not start: $(<"$STATE/switch/log")"
}

switch_remove() {
  rm -f "$STATE"/switch/{ready,init}
  cgroup_kill_all "$(cgroup_of switch)"
  cgroup_remove "$(cgroup_of switch)"
}

# Connects HOST to the switch, and restores its MTU, bandwidth limit and link state.
switch_plug() { # HOST
  local host=$1 mtu limit
  mtu=$(network_mtu "$host")
  switch_unplug "$host"
  if host_has_nat "$host"; then
    nat_plug "$host"
    return
  fi
  # Unless the cluster is online, there is no default route, so that an accidental outside connection fails immediately.
  switch_run ip link add "$host" mtu "$mtu" type veth peer name eth0 mtu "$mtu" netns "$(host_pid "$host")" \
    address "$(switch_mac "$(host_number "$host")")"
  host_net "$host" ip -batch - <<IP
link set lo up
addr add $(host_address "$host")/24 dev eth0
link set eth0 up
IP
  switch_use_cubic "$host"
  switch_add_ipv6 "$host"
  online_add_route "$host"
  limit=$(network_limit "$host")
  if [[ $limit ]]; then network_apply_limit "$host" "$limit"; fi
  # Links are cut on the switch's side. Taking eth0 down inside the host would delete routes that do not come back.
  switch_run ip link set "$host" master bridge "$(network_link "$host")"
}

# Uses Debian's default congestion control (cubic) on every machine, because others behave differently on limited links.
switch_use_cubic() { # HOST
  local subnet
  switch_has_cubic || return 0
  subnet=$(<"$DATA/subnet")
  host_net "$1" ip route change "$subnet.0/24" dev eth0 proto kernel scope link src "$(host_address "$1")" congctl cubic
}

switch_add_ipv6() { # HOST
  if [[ -f $DATA/ipv6 ]]; then host_net "$1" ip addr replace "$(host_address_v6 "$1")/64" dev eth0 nodad; fi
}

command_ipv6() {
  local host
  faults_check
  : >"$DATA/ipv6"
  for host in $(machine_names); do
    if host_is_on "$host" && ! host_has_nat "$host"; then switch_add_ipv6 "$host"; fi
  done
}

switch_set_link() { switch_run_at_port "$1" ip link set "$1" "$2"; } # HOST up|down

switch_unplug() { # HOST
  if switch_is_running; then switch_run_at_port "$1" ip link del "$1" 2>/dev/null || true; fi
}

# MAC addresses are fixed. If they changed at each boot, peers would keep stale ARP entries for several seconds.
switch_mac() { # LAST-BYTE
  local a b c
  IFS=. read -r a b c <"$DATA/subnet"
  printf '02:78:%02x:%02x:%02x:%02x' "$a" "$b" "$c" "$1"
}

# Chooses a free /24 subnet between 10.64.0 and 10.127.255. The same cluster name gets the same subnet if it is free.
# These subnets do not overlap the default range of the container network, 10.208.0.0/12.
switch_choose_subnet() {
  local hash subnet taken
  # Without /dev/null, cat would read standard input when no other cluster exists.
  taken=$(cat /dev/null "$DATA_ROOT"/*/subnet 2>/dev/null; ip -4 -oneline addr show)
  read -r hash _ < <(printf %s "$CLUSTER" | cksum)
  for ((; ; hash++)); do
    subnet=10.$((64 + hash % 64)).$((hash / 64 % 256))
    [[ $taken == *"$subnet"* ]] || break
  done
  echo "$subnet" >"$DATA/subnet"
}
