# shellcheck shell=sh
# shellcheck disable=SC2034,SC2153,SC2154 # variables are shared with install.sh
# Part of install.sh: restores a backup on a fresh host (--restore), and moves an old host into the restored mesh (--rejoin).

is_offsite() { case $RESTORE in s3:* | sftp:*) ;; *) false ;; esac }

# Reads the passphrase, and checks the backup before anything is installed. A checkout has no program to do that with yet.
check_restore() {
  [ "$REJOIN" = no ] || [ -e "$STATE/mesh.json" ] || die 'this host has no mesh data, so it cannot rejoin' 'use --join'
  [ -n "$RESTORE" ] || return 0
  if [ -e "$STATE/mesh.json" ] || is_member; then
    [ -e "$STATE/restored" ] || die 'this host is already a member of a mesh' 'restore on a fresh host, then run install.sh --rejoin here'
    note 'this host has already restored a backup, so the file was not used'
    PASSPHRASE_FILE=/dev/null
    return 0
  fi
  is_offsite || [ -f "$RESTORE" ] || die "cannot read the backup $RESTORE"
  PASSPHRASE_FILE=${SHOAL_PASSPHRASE_FILE:-}
  if [ -z "$PASSPHRASE_FILE" ]; then
    PASSPHRASE_FILE=$(mktemp /run/shoal-install.passphrase.XXXXXX)
    CLEANUP="$CLEANUP $PASSPHRASE_FILE"
    (
      if [ -t 0 ]; then
        trap 'stty echo' EXIT INT
        stty -echo
        note "type the backup's passphrase, then press Enter:"
      fi
      head -n 1 >"$PASSPHRASE_FILE"
    )
  fi
  # restic needs Docker, so a target is checked later.
  is_offsite || ! is_release || "$SOURCE/bin/shoal" agent restore from "$RESTORE" --check --passphrase-file "$PASSPHRASE_FILE" ||
    die 'cannot restore the backup' 'fix the error above, then run the same command again'
}

list_backups() {
  [ "$BACKUP" = list ] && [ "$DRY_RUN" = no ] || return 0
  with_settings "$LINK" agent restore from "$RESTORE" --list --data-dir "$STATE" --passphrase-file "$PASSPHRASE_FILE" ||
    die 'cannot list the backups' 'fix the error above, then run the same command again'
  say 'To restore one, run the same command with --backup ID'
  exit 0
}

# The agent restores the volumes, so an interruption here only ends the display.
follow_restore() {
  is_offsite && [ "$DRY_RUN" = no ] && ! skips_start || return 0
  say ''
  SHOAL_DATA_DIR=$STATE "$LINK" agent restore show --wait --api "$(api_url)" --token-file "$STATE/admin.token" ||
    note 'the restore continues. Follow it with: shoal agent restore show --wait'
}

rejoin() {
  [ "$REJOIN" = yes ] && change 'stop the agent and rejoin the restored mesh (containers keep running)' || return 0
  if service_is_running shoal; then
    if has_systemd; then systemctl stop shoal.service; else supervise --stop shoal; fi
  fi
  with_settings "$LINK" agent rejoin --data-dir "$STATE" --name "$(host_name)" --advertise "$ADVERTISE" --token-file "$TOKEN_FILE" ||
    die 'cannot rejoin, and the agent is stopped' 'fix the error above, then run the same command again'
  RESTART=yes
}
