# shellcheck shell=bash
# Tracks daemons that outlive the command that started them. A record is a file that contains "PID STARTTIME". A busy machine
# reuses pids within minutes, so a process is never signalled by its pid alone.

# Succeeds if the process with this PID and STARTTIME (clock ticks since boot) is running and is not a zombie.
process_is() { # PID STARTTIME
  local stat fields
  { read -r stat <"/proc/$1/stat"; } 2>/dev/null || return 1
  read -ra fields <<<"${stat##*) }"
  [[ ${fields[0]} != [ZX] && ${fields[19]} == "$2" ]]
}

# Prints the pid in RECORD if that process is still running.
process_pid() { # RECORD
  local pid start
  { read -r pid start <"$1"; } 2>/dev/null || return 1
  process_is "$pid" "$start" && echo "$pid"
}

process_is_running() { process_pid "$1" >/dev/null; }
process_gone() { ! process_is_running "$1"; }

process_signal() { # RECORD SIGNAL
  local pid
  pid=$(process_pid "$1") && kill -s "$2" "$pid"
}

# Sends SIGNAL and waits until that process has exited, even if a supervisor has already recorded its replacement.
process_end() { # RECORD SIGNAL SECONDS
  local pid start
  { read -r pid start <"$1"; } 2>/dev/null && process_is "$pid" "$start" || return 0
  kill -s "$2" "$pid" 2>/dev/null || true
  wait_until "$3" process_has_exited "$pid" "$start"
}

process_has_exited() { ! process_is "$@"; } # PID STARTTIME

# Prepares this subshell to become a daemon. It ignores Ctrl-C until ./record starts a new session, releases our locks, redirects
# its output to LOG, and opens the machine's /proc as file descriptor 8 for ./record.
process_detach() { # LOG
  local fd
  trap '' INT
  for fd in /proc/"$BASHPID"/fd/*; do
    fd=${fd##*/}
    ((fd <= 2 || fd == 255)) || exec {fd}<&- # 255 is bash's own, closed by any exec
  done
  exec 8</proc </dev/null >>"$1" 2>&1
}

# A script for "sh -c" that starts its arguments in the background and exits, so that they are not a job of any shell.
# If they are the first process in a new pid namespace, they become its pid 1.
# shellcheck disable=SC2016,SC2034 # expanded by that shell; used in the other files
readonly IN_BACKGROUND='"$@" &'
