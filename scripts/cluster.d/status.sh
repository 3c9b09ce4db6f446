# shellcheck shell=bash
# The status command. It takes no lock.

command_status() { # [--json]
  local rows
  [[ -d $DATA ]] || die 'the cluster does not exist' "$(self up 3)"
  case ${1-} in
    '')
      rows='%-8s %-15s %-6s %-5s %-7s %-6s %-9s %-7s %-7s %-9s %-7s %-5s %-9s %-5s %s\n'
      # shellcheck disable=SC2059 # the same format for the header and the rows
      printf "$rows" HOST ADDRESS POWER LINK ENGINE AGENT WIREGUARD NETWORK INGRESS REGISTRY FROZEN MTU LIMIT LOSS 'BLOCKED FROM'
      # shellcheck disable=SC2059
      status_rows | while read -ra row; do printf "$rows" "${row[@]}"; done
      ;;
    --json) status_rows | jq --raw-input --null-input "$STATUS_JSON" ;;
    *) usage_error "unknown argument '$1' for status" ;;
  esac
}

# shellcheck disable=SC2016 # jq's variables
readonly STATUS_JSON='[inputs | split(" ") | map(if . == "-" then null else . end) | {
  host: .[0], address: .[1], power: .[2], link: .[3], engine: .[4], agent: .[5],
  wireguard: .[6], network: .[7], ingress: .[8], registry: .[9],
  frozen: (.[10] == "yes"), mtu: (.[11] | tonumber), limit: .[12], lossPercent: ((.[13] // "0%") | rtrimstr("%") | tonumber),
  deafTo: ((.[14] // "") | split(","))
}]'

# Prints one line per host, sorted. Hosts are queried in parallel, and "-" marks an empty value.
status_rows() {
  local host rows
  rows=$(for host in $(machine_names); do status_row "$host" & done && wait)
  sort -V <<<"$rows"
}

status_row() { # HOST
  local host=$1 power=off engine=down agent=down registry=- frozen=no limit loss blocked
  host_has_engine "$host" || engine=none
  agent_is_member "$host" || agent=none
  if [[ $host == registry ]]; then engine=- agent=- registry=down; fi
  if host_is_on "$host"; then
    power=on
    if host_is_frozen "$host"; then frozen=yes; fi
    if process_is_running "$STATE/$host/engine"; then
      engine=hung
      if [[ $frozen == no ]] && engine_responds "$host"; then engine=up; fi
    fi
    if process_is_running "$STATE/$host/registry"; then
      registry=hung
      if [[ $frozen == no ]] && registry_responds; then registry=up; fi
    fi
    if process_is_running "$STATE/$host/agent"; then agent=$(status_agent "$host" "$frozen"); fi
  fi
  limit=$(network_limit "$host")
  loss=$(network_conditions | sed -n "s/^loss $host \(.*\)/\1%/p")
  blocked=$(network_conditions | sed -n "s/^drop \(.*\) $host$/\1/p" | sort -V | paste -sd,)
  echo "$host $(host_address "$host") $power $(network_link "$host") $engine $agent $(status_services "$host")" \
    "$registry $frozen $(network_mtu "$host") ${limit:--} ${loss:--} ${blocked:--}"
}

status_services() { # HOST
  local service states=()
  for service in $SERVICES; do
    if [[ $1 == registry ]] || ! host_has_network "$1"; then
      states+=(-)
    elif process_is_running "$STATE/$1/$service"; then
      states+=(up)
    else
      states+=(down)
    fi
  done
  echo "${states[*]}"
}

status_agent() { # HOST FROZEN
  if [[ $2 == yes ]]; then
    echo hung
  elif agent_responds "$1" readyz; then
    echo ready
  elif agent_responds "$1" livez; then
    echo live
  else
    echo hung
  fi
}
