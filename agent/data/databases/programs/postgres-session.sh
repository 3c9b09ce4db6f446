# shellcheck shell=sh disable=SC2034 # the including programs read it
# The start of PGOPTIONS for Shoal's own sessions. They sign in as the user of the apps, and would otherwise get the defaults that
# were set for those, as with `ALTER ROLE app SET role = limited`.
session_options='-c role=none -c default_transaction_read_only=off'
