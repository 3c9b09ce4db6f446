# shellcheck shell=bash
# The commands for one host.

command_names() { host_names; }

command_pid() { # HOST
  host_check_on "${1-}"
  host_pid "$1"
}

command_ip() { # HOST [-6]
  host_check "${1-}"
  if [[ ${2-} == -6 ]]; then host_address_v6 "$1"; else host_address "$1"; fi
}

command_env() { # HOST
  local line
  host_check "${1-}"
  host_environment "$1" | while IFS= read -r line; do printf 'export %s=%q\n' "${line%%=*}" "${line#*=}"; done
}

command_exec() { # HOST -- COMMAND...
  local host=${1-} environment
  # shellcheck disable=SC2034 # for die
  DIE_CODE=125
  host_check_running "$host"
  shift
  if [[ ${1-} == -- ]]; then shift; fi
  (($# > 0)) || usage_error "exec $host needs a command"
  if host_has_systemd "$host"; then systemd_enter "$host" "$@"; fi
  mapfile -t environment < <(host_environment "$host")
  host_enter "$host" exec env "${environment[@]}" "$@"
}

command_logs() { # HOST UNIT [-f]
  host_check "${1-}"
  unit_check "$1" "${2-}"
  [[ -f $DATA/$1/$2.log ]] || die "the $2 of $1 has not run yet" "$(self start "$1" "$2")"
  if [[ ${3-} == -f ]]; then exec tail -n +1 --follow=name "$DATA/$1/$2.log"; else cat "$DATA/$1/$2.log"; fi
}

command_off() { # HOST
  host_check "${1-}"
  lock_part "$1"
  host_off "$1"
}

# systemd cannot restart its own namespaces, so a reboot ends like a shutdown.
command_autoboot() {
  local host
  while [[ -d $DATA ]]; do
    for host in $(host_names); do
      if host_has_systemd "$host" && ! host_is_on "$host"; then (command_on "$host"); fi
    done
    sleep 1
  done
}

command_on() { # HOST
  local unit
  host_check "${1-}"
  lock_part "$1"
  switch_is_running || die 'the switch is not running' "$(self up N)"
  ! host_is_frozen "$1" || host_check_running "$1"
  host_boot "$1"
  for unit in $(host_units "$1"); do
    case $unit in
      engine | registry) unit_start "$1" "$unit" ;;
      agent)
        agent_is_member "$1" || continue
        services_start "$1"
        unit_start "$1" agent
        services_wait "$1"
        ;;
    esac
  done
}

command_freeze() { # HOST
  host_check_on "${1-}"
  lock_part "$1"
  cgroup_set_frozen "$(cgroup_of "$1")" yes
  wait_until 10 host_is_frozen "$1" || die "cannot freeze $1" 'one of its processes may be waiting for the disk; try again'
}

command_thaw() { # HOST
  host_check_on "${1-}"
  lock_part "$1"
  cgroup_set_frozen "$(cgroup_of "$1")" no
}

unit_check() { # HOST UNIT
  local units
  units=$(host_units "$1")
  [[ " $units " == *" ${2:-?} "* ]] || usage_error "$1 has no '$2'. Choose from: $units"
}

command_kill() { # HOST UNIT [SIGNAL]
  local signal=${3-KILL}
  host_check_running "${1-}"
  unit_check "$1" "${2-}"
  signal_check "$signal"
  lock_part "$1"
  process_is_running "$STATE/$1/$2" || die "the $2 of $1 is not running" "$(self start "$1" "$2")"
  case ${signal#SIG} in
    KILL | 9) process_end "$STATE/$1/$2" KILL 5 || die "the $2 of $1 did not exit" "$(self off "$1")" ;;
    *) process_signal "$STATE/$1/$2" "$signal" ;;
  esac
}

signal_check() { kill -l "$1" >/dev/null 2>&1 || usage_error "unknown signal $1"; } # SIGNAL

command_start() { # HOST UNIT
  host_check_running "${1-}"
  unit_check "$1" "${2-}"
  lock_part "$1"
  unit_start "$1" "$2"
}

unit_start() { # HOST UNIT
  case $2 in
    agent)
      agent_is_member "$1" || die "$1 has no agent" "$(self up N) adds an agent to every host"
      agent_start "$1"
      agent_wait_live "$1"
      ;;
    engine) engine_start "$1" ;;
    registry) registry_start ;;
    *)
      service_start "$1" "$2"
      service_wait "$1" "$2"
      ;;
  esac
}

command_stop() { # HOST UNIT [SIGNAL]
  host_check_running "${1-}"
  unit_check "$1" "${2-}"
  signal_check "${3-TERM}"
  lock_part "$1"
  unit_stop "$@"
}

# Sends SIGNAL (default: TERM), then SIGKILL after 15 seconds. A service loses its supervisor too, so it stays stopped.
unit_stop() { # HOST UNIT [SIGNAL]
  process_end "$STATE/$1/$2" "${3-TERM}" 15 || process_end "$STATE/$1/$2" KILL 5 ||
    die "the $2 of $1 did not exit" "$(self off "$1")"
  if is_service "$2"; then cgroup_kill_all "$(cgroup_of "$1")/$2"; fi
}

command_restart() { # HOST UNIT
  host_check_running "${1-}"
  unit_check "$1" "${2-}"
  lock_part "$1"
  unit_stop "$1" "$2"
  unit_start "$1" "$2"
}
