# shellcheck shell=bash
# Analyzes each database after a load, and prints its line for import/core/report.ts. It needs postgres-client.sh.
query --command 'SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1' | while IFS= read -r name; do
  PGDATABASE=$name query <./postgres-report.sql
done
