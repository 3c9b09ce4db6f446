# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: sets up bin/shoal-upgrade, which performs this host's part of `shoal mesh upgrade`.

readonly UPGRADER_UNITS='shoal-upgrade.path shoal-upgrade.service'

# In a trial, the old version's shoal-upgrade decides whether to keep this version, and performs the rollback.
is_trial() { [ "${INSTALL_SHOAL_TRIAL:-}" = true ]; }

# This never restarts the service, which may be the caller.
install_upgrader() {
  ! is_trial || return 0
  if ! has_systemd; then
    if ! skips_start && ! service_is_running shoal-upgrade && change 'start shoal-upgrade'; then
      # The installer's variables must not become settings of a later upgrade.
      env -i PATH="$PATH" HOME="${HOME:-/root}" \
        "$PREFIX/current/scripts/install.d/supervise" shoal-upgrade "$PREFIX/healthy/bin/shoal-upgrade" watch 9>&-
    fi
    return 0
  fi
  for unit in $UPGRADER_UNITS; do
    if ! cmp -s "$SOURCE/scripts/install.d/$unit" "$UNITS/$unit" && change "install the systemd unit $UNITS/$unit"; then
      install -m 644 "$SOURCE/scripts/install.d/$unit" "$UNITS/$unit"
      systemctl daemon-reload
    fi
  done
  unit=shoal-upgrade.path
  if ! systemctl is-enabled --quiet "$unit" 2>/dev/null && change "start $unit at boot"; then systemctl enable --quiet "$unit"; fi
  if ! skips_start && ! systemctl is-active --quiet "$unit" && change "start $unit"; then systemctl restart "$unit"; fi
}

remove_upgrader() {
  if [ -e "$UNITS/shoal-upgrade.path" ] && change "remove $UNITS/shoal-upgrade.path"; then
    systemctl disable --quiet --now shoal-upgrade.path 2>/dev/null || :
    rm -f "$UNITS/shoal-upgrade.path"
  fi
  service_remove shoal-upgrade
  [ "$DRY_RUN" = yes ] || rm -rf "$STATE/upgrade"
}
