# shellcheck shell=bash
# Runs the Shoal agent of a host. A killed agent is never restarted automatically.

readonly SHOAL=${SHOAL_BIN:-$REPO/bin/shoal}

agent_require() {
  [[ -x $SHOAL ]] || die "$SHOAL is not an executable" 'set SHOAL_BIN, or use up --no-agent'
  if [[ -z ${SHOAL_BIN-} && ${SHOAL_SOURCE-} != 1 ]]; then (agent_build); fi
}

# Bundles this repository's agent, unless the bundle is newer than every source.
agent_build() {
  local output
  lock -x "$REPO/scripts"
  checkout_is_built && return
  output=$(cd "$REPO" && PATH=$REPO/node_modules/.bin:$PATH node scripts/build.ts 2>&1) ||
    die "cannot build shoal:"$'\n'"$output" 'fix npm run build, or set SHOAL_SOURCE=1 to run the sources directly'
}

# Prints the environment of `exec`, which puts shoal and docker on the PATH and points them at this host.
host_environment() { # HOST
  cat <<ENV
DOCKER_CONFIG=$DATA/$1/docker-client
DOCKER_HOST=unix://$(host_socket "$1")
PATH=$(dirname "$SHOAL"):$STATE/bin:$PATH
SHOAL_API=http://127.0.0.1:7420
SHOAL_DATA_DIR=$DATA/$1/agent
SHOAL_TOKEN_FILE=$STATE/admin.token
ENV
}

agent_environment() { # HOST
  host_environment "$1"
  cat "$DATA/$1/offer" # SHOAL_MEMORY and SHOAL_CPU; docker info would report the whole machine
  host_has_network "$1" || echo SHOAL_NETWORK=off
  host_has_nat "$1" || echo "SHOAL_ADVERTISE=$(host_address "$1")"
  cat <<ENV
SHOAL_RESERVE_MEMORY=0
SHOAL_IMAGES_QUOTA=${SHOAL_IMAGES_QUOTA:-4g}
SHOAL_DOCKER_SOCKET=$(host_socket "$1")
SHOAL_API_LISTEN=127.0.0.1:7420
SHOAL_MESH_LISTEN=0.0.0.0:7421
SHOAL_NAME=$1
SHOAL_SHARED_ADMIN_TOKEN=on
ENV
}

# Runs "shoal ARGUMENTS" inside HOST.
agent_shoal() { # HOST ARGUMENTS...
  local environment
  mapfile -t environment < <(agent_environment "$1")
  (host_enter "$1" exec env "${environment[@]}" "$SHOAL" "${@:2}")
}

agent_is_member() { [[ -f $DATA/$1/member ]]; }
agent_is_worker() { [[ -f $DATA/$1/worker ]]; }

# Makes HOST a member with "agent init" or "agent join". Data from an interrupted attempt is deleted first.
agent_enrol() { # HOST init|join [OPTION...]
  local host=$1 disk=$DATA/$1/agent advertise=()
  host_has_nat "$host" || advertise=(--advertise "$(host_address "$host")")
  rm -rf "$disk"
  mkdir -p "$disk"
  agent_shoal "$host" agent "$2" --data-dir "$disk" --name "$host" "${advertise[@]}" "${@:3}" \
    >>"$DATA/$host/agent.log" 2>&1 || agent_failed "$host" "cannot $2"
  : >"$DATA/$host/member"
}

# Logs the host's docker and skopeo in to the registry. Writing the file also works on a host without an engine.
agent_registry_login() { # HOST
  local directory=$DATA/$1/docker-client
  install -d -m 700 "$directory"
  jq --raw-input '{auths: {"127.0.0.1:5000": {auth: ("root:" + . | @base64)}}}' "$STATE/admin.token" >"$directory/new.json"
  mv "$directory/new.json" "$directory/config.json"
}

# The reservations last until the host is off.
agent_reserve_ports() { # HOST
  local init
  init=$(host_pid "$1")
  cgroup_join "$1" init
  process_detach "$DATA/$1/agent.log"
  exec nsenter --target "$init" --mount --pid --net -- "$REPO/bin/shoal-ports"
}

agent_start() { # HOST
  local host=$1 environment
  agent_registry_login "$host"
  if ! process_is_running "$STATE/$host/agent"; then
    cgroup_kill_all "$(cgroup_of "$host")/agent" # child processes of a killed agent
    mapfile -t environment < <(agent_environment "$host")
    (agent_reserve_ports "$host")
    # Hosts have no outside network, so they cannot use this machine's proxy.
    host_spawn "$host" agent env -u HTTP_PROXY -u HTTPS_PROXY -u NO_PROXY -u http_proxy -u https_proxy -u no_proxy \
      "${environment[@]}" "$SHOAL" agent run --data-dir "$DATA/$host/agent"
    wait_until "$START_TIMEOUT_S" process_is_running "$STATE/$host/agent" || agent_failed "$host" 'did not start'
  fi
}

# Live means that the API is up. Ready means that the agent is also connected to the mesh and its Docker engine responds.
agent_wait_live() { agent_wait "$1" livez; }
agent_wait_ready() { agent_wait "$1" "$(agent_readiness "$1")"; }
agent_readiness() { if host_has_engine "$1"; then echo readyz; else echo livez; fi; } # HOST

agent_wait() { # HOST livez|readyz
  agent_responds "$@" "$START_TIMEOUT_S" "$STATE/$1/agent" || agent_failed "$1" "does not return 200 for /$2"
}

agent_responds() { # HOST livez|readyz [SECONDS RECORD]
  host_net "$1" "$PARTS/http-ok" 7420 "${@:2}"
}

agent_failed() { # HOST HOW
  tail -n 5 "$DATA/$1/agent.log" >&2
  die "the agent of $1 $2" "$(self logs "$1" agent)"
}

# Prints a join token that can be used USES times. The first ready member creates it.
agent_token() { # USES [OPTION...]
  local host
  host=$(agent_first_ready) || die 'cannot create a join token, because no member is ready' "$(self status)"
  agent_shoal "$host" token create --uses "$1" --expires 1h "${@:2}" --json | jq --raw-output --exit-status .token
}

agent_first_ready() {
  local host
  for host in $(host_names); do
    if agent_is_member "$host" && ! agent_is_worker "$host" && ! host_is_frozen "$host" &&
      agent_responds "$host" "$(agent_readiness "$host")"; then
      echo "$host"
      return
    fi
  done
  return 1
}
