# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: the services of the container network and the ingress, and the removal of what they configure.

readonly NETWORK_SERVICES='shoal-wireguard shoal-network shoal-ingress'
readonly INGRESS_USER=shoal-ingress
# Holds a hash of what each service was last started or reloaded with.
readonly STARTED="$PREFIX/started"

has_network() { [ "$(setting SHOAL_NETWORK on)" != off ]; }
has_ingress() { has_network && ! is_worker; }

# Runs before the host joins or switches versions, because not every build has the ingress image.
check_ingress() { [ "$DRY_RUN" = yes ] || ! has_ingress || "$TARGET/bin/shoal-ingress" check; }

install_network() {
  if ! has_network; then
    remove_network_services
    return
  fi
  if has_ingress && ! id "$INGRESS_USER" >/dev/null 2>&1 && change "create the user $INGRESS_USER for nginx's workers"; then
    # In its own session, an interrupt cannot leave the user without its group.
    setsid --wait useradd --system --user-group --home-dir /nonexistent --shell /usr/sbin/nologin "$INGRESS_USER"
  fi
  for each in $NETWORK_SERVICES; do
    [ "$each" != shoal-ingress ] || has_ingress || continue
    service_install "$each"
    skips_start || start_network_service "$each"
  done
  has_ingress || return 0
  ! has_systemd || path_service_install shoal-floating
  # A host that runs its distribution's nginx does not need the image. Joining hosts get it from release.tar.gz.
  case $DRY_RUN:$(readlink /run/shoal-ingress/modules) in no:/usr/*) ! has_stream_module || rm -rf "$TARGET/ingress" ;; esac
}

remove_network_services() {
  path_service_remove shoal-floating
  for each in $NETWORK_SERVICES; do service_remove "$each"; done
  if [ -d /run/shoal-network/floating ] && change 'release the floating addresses'; then "$SOURCE/bin/shoal-floating" stop; fi
  # Another program could now listen on the ports that the ingress had.
  if nft list table inet shoal >/dev/null 2>&1 && change 'close the ports of HTTP routes'; then nft delete table inet shoal; fi
}

# A restart interrupts traffic, so a running service is restarted only if its own program or settings changed.
start_network_service() { # NAME
  if ! service_is_running "$1"; then
    change "start $1" || return 0
  elif ! is_version_installed; then
    change "restart $1 if the new version changes it" || return 0 # a dry run has installed nothing to compare
  elif [ "$(program_hash "$1")" != "$(cat "$STARTED/$1" 2>/dev/null)" ]; then
    if [ "$ACTION" = upgrade ] && [ "$1" != shoal-network ]; then
      note "note: $1 changed, but a restart would interrupt traffic. To restart it, run: sh $PREFIX/current/install.sh"
      [ "$1" != shoal-ingress ] || reload_ingress
      return 0
    fi
    change "restart $1" || return 0
    [ "$1" != shoal-network ] || delay_dns_queries
  else
    [ "$1" != shoal-ingress ] || reload_ingress
    return 0
  fi
  service_restart "$1"
  wait_for 30 network_service_responds "$1" || die "$1 did not start" \
    "check journalctl -u $1 or /var/log/shoal/$1.log. To install without the container network, set SHOAL_NETWORK=off"
  [ "$1" != shoal-network ] || nft delete table ip shoal_restart 2>/dev/null || :
  mkdir -p "$STARTED"
  program_hash "$1" >"$STARTED/$1"
  [ "$1" != shoal-ingress ] || nginx_files_hash >"$STARTED/nginx-files"
}

# A query to a closed port fails at once. Without the ICMP error, the client retries after the service has restarted.
# The set's element expires, so the rule does no harm if the installer is killed.
delay_dns_queries() {
  nft -f - <<'RULES' || note 'note: DNS lookups in containers may fail while shoal-network restarts'
table ip shoal_restart
delete table ip shoal_restart
table ip shoal_restart {
  set ports { type inet_service; flags timeout; elements = { 53 timeout 30s }; }
  chain output {
    type filter hook output priority 0;
    icmp type destination-unreachable ct protocol udp ct original proto-dst @ports drop
  }
}
RULES
}

reload_ingress() {
  [ "$(nginx_files_hash)" != "$(cat "$STARTED/nginx-files" 2>/dev/null)" ] || return 0
  change 'reload shoal-ingress (connections stay open)' || return 0
  "$PREFIX/current/bin/shoal-ingress" reload
  nginx_files_hash >"$STARTED/nginx-files"
}

network_service_responds() { # NAME
  case $1 in
    shoal-wireguard) wg show shoalwg >/dev/null 2>&1 ;;
    shoal-network) [ -n "$(ss -Hlx src "/run/$1/control.sock")" ] ;;
    shoal-ingress) socket_get "/run/$1/control.sock" / | grep -q ^HTTP/ ;;
  esac
}

# Hashes everything that a service reads when it starts, except for comments. The order of units applies without a restart.
program_hash() { # NAME
  {
    cat "$TARGET/bin/$1"
    ! has_systemd || grep -v ^Before= "$TARGET/scripts/install.d/$1.service"
    case $1 in
      shoal-network)
        # The bundle imports its chunks by names that contain their hashes.
        cat "$TARGET/bin/run-node.sh" "$TARGET/dist/shoal-network.js"
        "$TARGET/node/bin/node" --version
        setting SHOAL_LOG_LEVEL info
        setting SHOAL_FIREWALL on
        [ ! -e /etc/firewalld/firewalld.conf ] || say firewalld
        ;;
      shoal-ingress) setting SHOAL_INGRESS_WORKERS '' ;;
    esac
  } | grep -v '^ *#' | sha256sum
}

nginx_files_hash() { cat "$TARGET"/agent/traffic/ingress/nginx/* "$TARGET/bin/shoal-ingress" | sha256sum; }

# Removes what agent/traffic/network has configured in the kernel. The services must be stopped, or they would restore it.
purge_network() {
  commands=$(network_removals 2>/dev/null || :)
  if [ -n "$commands" ] && change "remove the container network's interface, routes and firewall rules"; then
    quietly sh -ec "$commands"
  fi
  if id "$INGRESS_USER" >/dev/null 2>&1 && change "remove the user $INGRESS_USER"; then quietly userdel "$INGRESS_USER"; fi
}

# Prints one command for each thing that exists.
network_removals() {
  for table in filter raw; do
    iptables --wait --table "$table" --list-rules | sed -nE "
      s/^-A (DOCKER-USER -j SHOAL-FORWARD|PREROUTING -i shoal(wg|vx) -j ACCEPT)$/iptables --wait --table $table -D \1/p
      s,^-A ((INPUT|FORWARD) -m mark --mark 0x100000/0x100000 -j ACCEPT)$,iptables --wait -D \1,p"
  done
  ! iptables --wait --list-rules SHOAL-FORWARD >/dev/null || echo 'iptables --wait -F SHOAL-FORWARD; iptables --wait -X SHOAL-FORWARD'
  ip6tables --wait --list-rules INPUT | sed -n 's,^-A \(INPUT -m mark --mark 0x100000/0x100000 -j ACCEPT\)$,ip6tables --wait -D \1,p'
  [ -z "$(ip -6 route show table local fd73:686f:616c::1)" ] || echo 'ip -6 route delete local fd73:686f:616c::1 dev lo'
  nft list tables | sed -n 's/^table [a-z0-9]* shoal\(_restart\|_builds\|_conntrack\)\{0,1\}$/nft delete &/p'
  [ -z "$(ip -4 route show proto 211)" ] || echo 'ip -4 route flush proto 211'
  [ -z "$(ip -4 -oneline address show label lo:shoal)" ] || echo 'ip -4 address flush dev lo label lo:shoal'
  [ -z "$(ip -4 route show table 7425)" ] || echo 'ip -4 route flush table 7425'
  ip -4 rule show | sed -n 's/^\([0-9]*\):.* proto 211 *$/ip -4 rule delete priority \1 protocol 211/p'
  for link in shoalwg shoalvx; do ! ip link show "$link" >/dev/null || echo "ip link delete $link"; done
}
