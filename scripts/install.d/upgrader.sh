# shellcheck shell=sh
# shellcheck disable=SC2034,SC2154 # variables are shared with install.sh
# Part of install.sh: sets up bin/shoal-upgrade, which performs this host's part of `shoal mesh upgrade`,
# and bin/shoal-reboot, which performs its part of `shoal host reboot`.

# In a trial, the old version's shoal-upgrade decides whether to keep this version, and performs the rollback.
is_trial() { [ "${INSTALL_SHOAL_TRIAL:-}" = true ]; }

# This never restarts the service, which may be the caller.
install_upgrader() {
  ! has_systemd || path_service_install shoal-reboot
  ! is_trial || return 0
  if ! has_systemd; then
    if ! skips_start && ! service_is_running shoal-upgrade && change 'start shoal-upgrade'; then
      # The installer's variables must not become settings of a later upgrade.
      env -i PATH="$PATH" HOME="${HOME:-/root}" \
        "$PREFIX/current/scripts/install.d/supervise" shoal-upgrade "$PREFIX/healthy/bin/shoal-upgrade" watch 9>&-
    fi
    return 0
  fi
  path_service_install shoal-upgrade
}

remove_upgrader() {
  path_service_remove shoal-reboot
  path_service_remove shoal-upgrade
  [ "$DRY_RUN" = yes ] || rm -rf "$STATE/upgrade" "$STATE/reboot"
}
