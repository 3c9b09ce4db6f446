# shellcheck shell=bash
# An external registry for testing upstream pulls: Debian's docker-registry on its own machine, connected to the same switch.
# It supports the same faults as a host, but has no Docker engine or agent. Hosts reach it as registry.test, over plain HTTP on
# port 5000. Its log has one line per request.

readonly REGISTRY_NAME=registry.test REGISTRY_PORT=5000

command_registry() { # [off | push NAME:TAG... | --login USER:PASSWORD]
  local login=
  if [[ ${1-} == push ]]; then
    (($# >= 2)) || usage_error 'registry push takes NAME:TAG'
    registry_push "${@:2}"
    return
  fi
  case ${1-} in
    '') ;;
    off) (($# == 1)) || usage_error 'registry off takes no arguments' ;;
    --login) [[ ${2-} =~ ^[^:]+:.+$ && $# == 2 ]] || usage_error '--login takes USER:PASSWORD' && login=$2 ;;
    *) usage_error "unknown argument '$1' for registry" ;;
  esac
  if [[ ${1-} == off ]]; then
    command_off registry
    return
  fi
  require_programs <<<'docker-registry docker-registry'
  lock_part registry
  switch_is_running || die 'the switch is not running' "$(self up N)"
  registry_configure "$login"
  host_boot registry
  registry_start
  host_address registry
}

# Publishes images of real programs under their public names, without the name of the registry. NAME:TAG=IMAGE selects another recipe.
registry_push() { # REFERENCE...
  local reference path
  local -A images
  for reference in "$@"; do images[$reference]=$(registry_image_for "$reference"); done
  host_check_on registry
  # shellcheck disable=SC2046 # one word per image
  parallel debian_image_build $(printf '%s\n' "${images[@]}" | sort -u)
  for reference in "$@"; do
    path=${reference%=*}
    [[ $path != *.*/* ]] || path=${path#*/}
    [[ $path == */* ]] || path=library/$path
    debian_image_copy "${images[$reference]}" registry "$path" || die "cannot push $reference" "$(self registry)"
  done
}

registry_image_for() { # REFERENCE
  [[ $1 =~ ^([a-z0-9.-]+/)*([a-z0-9-]+):[A-Za-z0-9._-]+(=([a-z0-9-]+))?$ ]] || usage_error "'$1' is not NAME:TAG"
  local name=${BASH_REMATCH[4]:-${BASH_REMATCH[2]}}
  if [[ -d $PARTS/official/$name ]]; then
    echo "official/$name"
  else
    [[ " $DEBIAN_IMAGES " == *" $name "* ]] || usage_error "unknown image '$name'. scripts/README.md lists the images"
    echo "$name"
  fi
}

# Writes the registry's configuration, and stops a running registry if the configuration changed.
registry_configure() { # LOGIN
  local disk=$DATA/registry known
  known=$(cat "$disk"/{config.yml,htpasswd} 2>/dev/null || true)
  mkdir -p "$disk/storage"
  (umask 077 && registry_users "$1" >"$disk/htpasswd")
  registry_settings "$1" >"$disk/config.yml"
  if [[ $known != "$(cat "$disk"/{config.yml,htpasswd})" ]]; then unit_stop registry registry; fi
}

registry_settings() { # LOGIN
  cat <<YAML
version: 0.1
log: {level: error}
storage:
  filesystem: {rootdirectory: $DATA/registry/storage}
  delete: {enabled: true}
http:
  addr: 0.0.0.0:$REGISTRY_PORT
YAML
  [[ -z $1 ]] || echo "auth: {htpasswd: {realm: $REGISTRY_NAME, path: $DATA/registry/htpasswd}}"
}

# The registry only accepts bcrypt hashes, which perl can compute on any Debian. The salt is fixed, so that the same login
# always produces the same file.
registry_users() { # LOGIN
  # shellcheck disable=SC2016 # perl's variables
  [[ -z $1 ]] || perl -ne 'chomp; my ($user, $password) = split /:/, $_, 2;
    print "$user:", crypt($password, q{$2y$05$shoalshoalshoalshoalsh}), "\n"' <<<"$1"
}

registry_start() {
  if ! process_is_running "$STATE/registry/registry"; then
    host_spawn registry registry docker-registry serve "$DATA/registry/config.yml"
    wait_until "$START_TIMEOUT_S" process_is_running "$STATE/registry/registry" || registry_failed 'did not start'
  fi
  wait_until "$START_TIMEOUT_S" registry_responds_or_exited || true
  registry_responds || registry_failed 'does not respond'
}

registry_responds_or_exited() { registry_responds || process_gone "$STATE/registry/registry"; }

# Accepts any HTTP status, because a registry with a login returns 401.
registry_responds() {
  host_net registry curl --silent --max-time 2 --output /dev/null "http://127.0.0.1:$REGISTRY_PORT/v2/"
}

registry_failed() { # HOW
  tail -n 5 "$DATA/registry/registry.log" >&2
  die "the registry $1" "$(self logs registry registry)"
}
