# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: the uninstall command.

# The members disconnect a host that they remove. It learns why only when it connects again.
readonly REMOVAL_SECONDS=20

uninstall_all() {
  [ "$(id -u)" = 0 ] || die 'install.sh must run as root' "sudo sh $0 uninstall"
  [ "$PURGE" = no ] || [ "$FORCE" = yes ] || refuse_member
  if [ "$YES" = no ] && [ "$DRY_RUN" = no ]; then
    note "This removes Shoal from this machine$([ "$PURGE" = no ] || echo ', with its containers and data')."
    [ -t 0 ] || die 'cannot ask for confirmation without a terminal' 'run it again with --yes'
    printf 'Continue? [y/N] ' >&2
    read -r reply
    case $reply in y | Y | yes) ;; *) die 'cancelled; nothing was changed' ;; esac
  fi
  take_lock
  save_version
  save_pinned_key
  remove_upgrader
  service_remove shoal
  remove_ports
  # Without --purge the firewall rules stay, because they isolate the containers that keep running.
  remove_network_services
  close_firewall ''
  [ "$DRY_RUN" = yes ] || undo_apt_setup
  [ "$PURGE" = no ] || purge
  # Without systemd, our supervise script restarts Docker. Docker keeps running after this, but is no longer restarted.
  if { [ -e "$PREFIX" ] || [ -L "$LINK" ]; } && change "remove $PREFIX and $LINK"; then
    rm -rf "$PREFIX"
    [ "$(readlink "$LINK" || :)" != "$PREFIX/current/bin/shoal" ] || rm "$LINK"
  fi
  if [ "$CHANGES" = 0 ]; then
    say 'nothing to remove'
  elif [ "$DRY_RUN" = yes ]; then
    say 'dry run: nothing was changed'
  elif [ "$PURGE" = no ]; then
    say "containers keep running$(! has_network || echo ', but without DNS, routes and traffic between hosts')."
    say "Data stays in $STATE and settings in $ETC: install.sh reuses them, and --purge removes them"
  fi
}

# A purge deletes this host's copies of backups and images, and only `shoal host rm` checks that the mesh has others.
refuse_member() {
  ! can_purge || return 0
  note "waiting up to $REMOVAL_SECONDS seconds, in case this host has just been removed from its mesh"
  wait_for "$REMOVAL_SECONDS" can_purge ||
    die 'this host is still a member of a mesh, and may have the last copy of a volume, a backup or an image' \
      'shoal host drain NAME --move-volumes --wait, then shoal host rm NAME. If you have done that, or to give up the whole mesh, add --force'
}

# An agent that is down cannot be asked. The header x-shoal-view ends with the number of members.
can_purge() {
  response=$(socket_get "$STATE/api.sock" /livez | tr -d '\r')
  case $response in *x-shoal-removed:*) return 0 ;; esac
  members=$(printf '%s\n' "$response" | sed -n 's|^x-shoal-view: .*/||p')
  [ "${members:-0}" -le 1 ]
}

purge() {
  ids=$(docker -H "unix://$(engine_socket)" ps -aq --filter label=shoal.container 2>/dev/null || :)
  if [ -n "$ids" ] && change "remove Shoal's containers ($(printf '%s\n' "$ids" | wc -l)); volumes are kept"; then
    # shellcheck disable=SC2086
    docker -H "unix://$(engine_socket)" rm -f $ids >/dev/null
  fi
  for network in $(docker -H "unix://$(engine_socket)" network ls --format '{{.Name}}' 2>/dev/null | grep -xE 'shoal|lan\.shoal\..+'); do
    if change "remove the Docker network $network"; then quietly docker -H "unix://$(engine_socket)" network rm "$network"; fi
  done
  purge_network
  registry_logout
  for path in "$STATE" "$ETC" /var/log/shoal /run/shoal-network /run/shoal-ingress /run/shoal-secrets; do
    if [ -e "$path" ] && change "remove $path"; then rm -rf "$path"; fi
  done
}
