# shellcheck shell=bash disable=SC2034 # the including programs use the array
# The start of each program. It defines the command "${psql[@]}", which gets the variables :table and :kept.
# Arguments: USER DATABASE QUOTED-TABLE KEPT. KEPT is the table in the schema shoal_replaced that gets the current rows, or is empty.
. ../../../../databases/programs/postgres-session.sh
# Both servers write values in the same way, whatever their settings.
export PGUSER="$1" PGDATABASE="$2" PGCLIENTENCODING=UTF8 PGOPTIONS="-c search_path= -c DateStyle=ISO -c IntervalStyle=postgres
  -c extra_float_digits=3 -c row_security=off -c client_min_messages=error -c default_transaction_isolation=read\\ committed
  -c statement_timeout=0 -c lock_timeout=5s -c idle_in_transaction_session_timeout=60s $session_options"
table=$3 kept=$4
# Terse errors leave out the content of rows.
psql=(psql -XqAt --set ON_ERROR_STOP=1 --set VERBOSITY=terse --set "table=$table" --set "kept=$kept")
