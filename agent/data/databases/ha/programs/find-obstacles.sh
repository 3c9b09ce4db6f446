# shellcheck shell=sh
# Prints `apt` if the image lacks that, or else the settings that rule out synchronous replication.
command -v apt-get >/dev/null || exec echo apt
. ./query.sh
# shellcheck disable=SC2119 # it needs no options
query <./find-obstacles.sql
