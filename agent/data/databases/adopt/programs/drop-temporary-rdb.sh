# shellcheck shell=sh
# Deletes the RDB file of write-append-only.sh once the old server runs again. Each later start would load its outdated data.
. ./persistence.sh
[ -e "$marker" ] || exit 0
[ "$(config save)" != "$only_at_stop" ] || "$cli" config set save '' >/dev/null
[ "$(config save)" ] || rm -f "$rdb"
rm "$marker"
