# shellcheck shell=bash disable=SC2034 # the other files use these variables
# Paths, error messages, waiting, parallel workers and locks.

readonly STATE_ROOT=/run/shoal-cluster
readonly DATA_ROOT=${SHOAL_CLUSTER_DATA:-/var/tmp/shoal-cluster}
readonly CACHE=$DATA_ROOT/cache
# How long a daemon may take to start.
readonly START_TIMEOUT_S=${SHOAL_CLUSTER_TIMEOUT:-60}

# Sets CLUSTER (the name), STATE (process records, sockets and network conditions, which a reboot of this machine may erase)
# and DATA (subnet, engine and agent data, and logs, which persist).
cluster_select() { # NAME
  [[ $1 =~ ^[a-z][a-z0-9-]{0,19}$ && $1 != cache ]] ||
    usage_error "invalid cluster name '$1': use 1 to 20 characters from a-z, 0-9 and -, starting with a letter"
  CLUSTER=$1
  STATE=$STATE_ROOT/$1
  DATA=$DATA_ROOT/$1
}

note() { printf 'cluster %s: %s\n' "$CLUSTER" "$1" >&2; }

die() { # CAUSE [NEXT-STEP]
  printf 'cluster %s: %s\n' "${CLUSTER-}" "$1" >&2
  if [[ -n ${2-} ]]; then printf '  next: %s\n' "$2" >&2; fi
  exit "${DIE_CODE:-1}"
}

usage_error() { # CAUSE
  DIE_CODE=2 die "$1" 'scripts/cluster --help'
}

# Prints a scripts/cluster command line for the current cluster, for hints in error messages.
self() { printf 'scripts/cluster %s --name %s' "$*" "$CLUSTER"; }

# A pipe that never has data. Reading it with a timeout sleeps without starting a process.
exec {NAP}<> <(:)
nap() { read -rt 0.1 -u "$NAP" || true; }

wait_until() { # SECONDS CONDITION...
  local deadline=$((SECONDS + $1))
  shift
  until "$@"; do
    ((SECONDS <= deadline)) || return 1
    nap
  done
}

# Runs FUNCTION HOST for all hosts in parallel, and fails if any of them fails. Workers ignore Ctrl-C. On SIGTERM they finish
# their current command first, because bash defers a trap until then.
parallel() { # FUNCTION HOST...
  local work=$1 host failed=()
  local -A worker
  shift
  for host in "$@"; do
    { trap '' INT && trap 'exit 130' TERM && "$work" "$host"; } &
    worker[$host]=$!
  done
  for host in "$@"; do
    wait "${worker[$host]}" || failed+=("$host")
  done
  ((${#failed[@]} == 0)) || die "failed for ${failed[*]}" 'fix the error above, then run the same command again'
}

# Locks DIRECTORY until this process and its workers exit. Fails if it does not exist or was removed during the wait.
# Locking the directory itself means that no lock file is left behind.
lock() { # -s|-x DIRECTORY
  local fd
  { exec {fd}<"$2"; } 2>/dev/null || return 1
  if ! flock -w 2 "$1" "$fd"; then
    note 'waiting for another command on this cluster to finish'
    flock -w 300 "$1" "$fd" || die 'another command has held the lock for 5 minutes' "find it with fuser -v $2"
  fi
  [[ $2 -ef /dev/fd/$fd ]]
}

create_and_lock() { # DIRECTORY, created if it is missing
  until mkdir -p "$1" && lock -x "$1"; do nap; done
}

lock_cluster() { # -s|-x
  lock "$1" "$STATE" || die 'the cluster is not up' "$(self up 3)"
}

# Locks one host, or the switch. Other hosts can still change at the same time, but up and down have to wait.
lock_part() { # HOST|switch
  lock_cluster -s
  create_and_lock "$STATE/$1"
}
