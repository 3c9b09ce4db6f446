# shellcheck shell=bash
# The services of the container network. They run beside the agent and outlive it. Unlike the agent and the engine, they are
# restarted when they exit, as they are on an installed host.

readonly SERVICES='wireguard network ingress'

is_service() { [[ " $SERVICES " == *" $1 "* ]]; } # UNIT

services_start() { # HOST
  local service
  host_has_network "$1" || return 0
  for service in $SERVICES; do service_spawn "$1" "$service"; done
}

# The service's cgroup is empty unless its supervisor is running.
service_is_supervised() { [[ $(cgroup_pids "$(cgroup_of "$1")/$2") ]]; } # HOST SERVICE

service_spawn() { # HOST SERVICE
  [[ -x $SHOAL-$2 ]] || return 0
  service_is_supervised "$1" "$2" || host_spawn "$1" "$2" "$SHOAL-$2"
}

service_start() { # HOST SERVICE
  [[ -x $SHOAL-$2 ]] || return 0
  service_spawn "$1" "$2"
  wait_until 30 process_is_running "$STATE/$1/$2" || {
    tail -n 5 "$DATA/$1/$2.log" >&2
    die "the $2 service of $1 did not start" "$(self logs "$1" "$2")"
  }
}
