# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: sets up bin/shoal-ports, which reserves the agent's loopback ports.

readonly PORTS_DROP_IN="$UNITS/shoal.service.d/shoal-ports.conf"

install_ports() {
  has_systemd || return 0
  if ! cmp -s "$SOURCE/scripts/install.d/shoal-ports.conf" "$PORTS_DROP_IN" && change "install $PORTS_DROP_IN"; then
    install -D -m 644 "$SOURCE/scripts/install.d/shoal-ports.conf" "$PORTS_DROP_IN"
    RESTART=yes
  fi
  service_install shoal-ports
}

# Does the drop-in's work on a host without systemd.
reserve_ports() { with_settings "$PREFIX/current/bin/shoal-ports" 9>&-; }

remove_ports() {
  if [ -e "$PORTS_DROP_IN" ] && change "remove $PORTS_DROP_IN"; then
    rm "$PORTS_DROP_IN"
    rmdir --ignore-fail-on-non-empty "${PORTS_DROP_IN%/*}"
  fi
  service_remove shoal-ports
  if [ -e /run/shoal-ports ] && change "free the agent's loopback ports"; then "$SOURCE/bin/shoal-ports" release; fi
}
