# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: checks the disk space, and starts and checks the Docker engine.

check_space() {
  # A killed run may have left these.
  [ "$DRY_RUN" = yes ] || rm -rf "$PREFIX"/.build.*
  if needs_build; then need_space "$PREFIX" 1500; elif ! is_version_installed; then need_space "$PREFIX" 250; fi
  is_member || need_space "$STATE" 50
}

need_space() { # DIRECTORY MEGABYTES
  existing=$1
  until [ -d "$existing" ]; do existing=$(dirname "$existing"); done
  free=$(df -Pm "$existing" | awk 'NR == 2 { print $4 }')
  [ "$free" -ge "$2" ] || die "not enough disk space: $1 needs $2 MB, but $free MB are free" \
    'free some space, then run the same command again'
}

# Shows the output of a command only when it fails.
quietly() {
  if ! output=$("$@" 2>&1); then
    note "$output"
    die "command failed: $*" 'fix the error above, then run install.sh again. Completed steps are skipped'
  fi
}

engine_socket() { setting SHOAL_DOCKER_SOCKET "$ENGINE_SOCKET"; }
# Without --noproxy, curl uses a configured proxy even for a Unix socket.
engine_responds() {
  has curl && curl -sf --noproxy '*' --max-time 10 --unix-socket "$(engine_socket)" http://engine/_ping >/dev/null 2>&1
}

skips_start() { [ "${INSTALL_SHOAL_SKIP_START:-}" = true ]; }

start_engine() {
  if engine_responds || skips_start; then return; fi
  change 'start the Docker engine' || return 0
  if has_systemd; then
    systemctl enable --quiet --now docker.service
  else
    supervise docker dockerd -H "unix://$(engine_socket)"
  fi
  wait_for 60 engine_responds ||
    die 'the Docker engine does not respond' 'check journalctl -u docker or /var/log/shoal/docker.log'
}

# Runs before the host joins, so that a refusal does not use up the token.
check_engine() {
  ! is_member || return 0
  info=$(curl -sf --noproxy '*' --max-time 10 --unix-socket "$(engine_socket)" http://engine/info 2>/dev/null) || return 0
  case $info in *'"MemoryLimit":false'*)
    [ "${INSTALL_SHOAL_SKIP_CGROUP:-}" = true ] || die 'Docker cannot limit memory, because the memory cgroup is not enabled' \
      'add cgroup_enable=memory to the kernel command line and reboot. To run without memory limits, set INSTALL_SHOAL_SKIP_CGROUP=true'
    ;;
  esac
  case $info in *'"name=selinux"'*)
    note 'warning: Docker runs with --selinux-enabled, so SELinux may keep containers from reading their secrets, config files and resolv.conf'
    ;;
  esac
}

wait_for() { # SECONDS CONDITION...
  deadline=$(($(date +%s) + $1))
  shift
  until "$@"; do
    [ "$(date +%s)" -lt "$deadline" ] || return 1
    sleep 0.2
  done
}
