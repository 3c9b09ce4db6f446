# shellcheck shell=bash
# A host is a set of namespaces and cgroups with its own pid 1. When that process dies, everything in the host dies with it.
# A host is on if its pid 1 is running and the "booted" file exists. With only one of the two, it is half-created or lost power.

host_names() {
  local dir
  for dir in "$DATA"/h*; do echo "${dir##*/}"; done | sort -V
}

# Lists the hosts, and the registry's machine if it exists.
machine_names() {
  host_names
  if [[ -d $DATA/registry ]]; then echo registry; fi
}

# Lists the daemons that run on a host.
host_units() { # HOST
  if [[ $1 == registry ]]; then
    echo registry
  elif host_has_network "$1"; then
    echo "engine $SERVICES agent"
  elif host_has_engine "$1"; then
    echo engine agent
  else
    echo agent
  fi
}

host_has_engine() { [[ ! -f $DATA/$1/no-engine ]]; } # HOST
host_has_network() { host_has_engine "$1" && [[ ! -f $DATA/$1/no-network ]]; } # HOST

host_check() { # HOST
  [[ -d $DATA/${1:-.} && ${1-} =~ ^(h[1-9][0-9]*|registry)$ ]] ||
    die "unknown host '${1-}'" "$(self names) lists the hosts, and $(self up N) creates more"
}

host_check_on() { # HOST
  host_check "$1"
  host_is_on "$1" || die "$1 is off" "$(self on "$1")"
}

# Also rejects a frozen host, because a process that enters it would freeze too.
host_check_running() { # HOST
  host_check_on "$1"
  ! host_is_frozen "$1" || die "$1 is frozen" "$(self thaw "$1")"
}

# Prints the address that HOST has on the switch. For a host behind NAT, that is its router's.
host_address() { # HOST
  echo "$(<"$DATA/subnet").$(if host_has_nat "$1"; then nat_public_number "$1"; else host_number "$1"; fi)"
}

host_address_v6() { echo "2001:db8:$(cut -d. -f2,3 --output-delimiter=: "$DATA/subnet")::$(host_number "$1")"; } # HOST
host_number() { if [[ $1 == registry ]]; then echo 250; else echo "${1#h}"; fi; }
host_socket() { echo "$STATE/$1/docker.sock"; } # HOST
host_pid() { process_pid "$STATE/$1/init"; }    # HOST
host_is_on() { [[ -f $STATE/$1/booted ]] && process_is_running "$STATE/$1/init"; }
host_is_frozen() { cgroup_is_frozen "$(cgroup_of "$1")"; }

# Runs a command in HOST's network namespace only. This also works on a frozen host.
host_net() { # HOST COMMAND...
  nsenter --target "$(host_pid "$1")" --net -- "${@:2}"
}

# Replaces this shell with COMMAND, running inside HOST.
host_enter() { # HOST LEAF COMMAND...
  local init
  init=$(host_pid "$1")
  cgroup_join "$1" "$2"
  exec {NAP}<&-
  exec nsenter --target "$init" --mount --pid --uts --ipc --net --wd="$PWD" -- "${@:3}"
}

# Runs COMMAND inside HOST as a daemon: a child of its pid 1, with a record $STATE/HOST/UNIT and a log.
host_spawn() { # HOST UNIT COMMAND...
  local host=$1 unit=$2 init starter=("$PARTS/record")
  shift 2
  if is_service "$unit"; then starter=(setsid "$PARTS/keep-running"); fi
  init=$(host_pid "$host")
  (
    cgroup_join "$host" "$unit"
    process_detach "$DATA/$host/$unit.log"
    # The inner shell exits at once, so the host's pid 1 inherits the daemon and reaps it as soon as it dies.
    exec nsenter --target "$init" --mount --pid --uts --ipc --net -- \
      sh -c "$IN_BACKGROUND" sh "${starter[@]}" "$STATE/$host/$unit" "$@"
  )
}

host_boot() { # HOST
  local host=$1 setup=("$PARTS/host-init" "$1" "$STATE" "$DATA/$1")
  if host_has_systemd "$host"; then setup=("$PARTS/systemd-init" "${setup[@]:1}" "$(systemd_root)" "$(cgroup_of "$host")/init"); fi
  host_is_on "$host" && switch_has_port "$host" && return
  if ! host_is_on "$host"; then
    host_clear "$host"
    mkdir -p "$STATE/$host" "$DATA/$host/etc-docker"
    cgroup_make "$host"
    (
      cgroup_join "$host" init
      process_detach "$STATE/$host/boot.log"
      exec unshare --net --mount --propagation private --pid --uts --ipc -- \
        sh -c "$IN_BACKGROUND" sh \
        "$PARTS/record" "$STATE/$host/init" "${setup[@]}"
    )
    wait_until "$START_TIMEOUT_S" host_has_init "$host" || die "$host did not boot: $(<"$STATE/$host/boot.log")"
  fi
  (create_and_lock "$STATE/switch" && switch_plug "$host")
  : >"$STATE/$host/booted"
  if host_has_systemd "$host"; then systemd_wait "$host"; fi
}

# host-init has finished once it has replaced itself with tini. systemd-init waits for the network first.
host_has_init() { # HOST
  local pid
  pid=$(host_pid "$1") && { host_has_systemd "$1" || [[ $(<"/proc/$pid/comm") == tini ]]; }
}

# Simulates a power cut. The link goes first, so that peers do not see the sockets close. Then pid 1 is killed.
host_off() { # HOST
  switch_unplug "$1"
  process_signal "$STATE/$1/init" KILL || true
  host_clear "$1"
}

# Removes everything that a dead or half-created host left behind, except its disk.
host_clear() { # HOST
  cgroup_kill_all "$(cgroup_of "$1")"
  cgroup_remove "$(cgroup_of "$1")"
  rm -f "$STATE/$1"/{booted,init,engine,wireguard,network,ingress,agent,registry,docker.sock}
}
