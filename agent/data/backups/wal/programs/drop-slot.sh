# shellcheck shell=sh
# Drops the slot. With `standby`, it leaves that of a primary. Arguments: SLOT [standby]
only=$2
. ./session.sh
exec "$@" --set only="$only" <./drop-slot.sql
