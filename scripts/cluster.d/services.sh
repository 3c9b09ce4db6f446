# shellcheck shell=bash
# The services of the container network. They run beside the agent and outlive it. Unlike the agent and the engine, they are
# restarted when they exit, as they are on an installed host.

readonly SERVICES='wireguard network ingress'

is_service() { [[ " $SERVICES " == *" $1 "* ]]; } # UNIT

host_services() { # HOST
  if ! host_has_network "$1"; then return; fi
  if agent_is_worker "$1"; then echo "${SERVICES% ingress}"; else echo "$SERVICES"; fi
}

# Does not wait, so that the agent can start at the same time.
services_start() { # HOST
  local service
  for service in $(host_services "$1"); do service_start "$1" "$service"; done
}

services_wait() { # HOST
  local service
  for service in $(host_services "$1"); do service_wait "$1" "$service"; done
}

# The service's cgroup is empty unless its supervisor is running.
service_start() { # HOST SERVICE
  [[ $(cgroup_pids "$(cgroup_of "$1")/$2") ]] || host_spawn "$1" "$2" "$SHOAL-$2"
}

service_wait() { # HOST SERVICE
  wait_until "$START_TIMEOUT_S" service_responds "$1" "$2" && return
  tail -n 5 "$DATA/$1/$2.log" >&2
  die "the $2 service of $1 does not respond" "$(self logs "$1" "$2")"
}

service_responds() { # HOST SERVICE
  process_is_running "$STATE/$1/$2" || return 1
  case $2 in
    wireguard) host_net "$1" ip link show shoalwg ;;
    *) socat -u /dev/null "UNIX-CONNECT:/proc/$(host_pid "$1")/root/run/shoal-$2/control.sock" ;;
  esac &>/dev/null
}
