#!/bin/bash
set -e
psql -U "$POSTGRES_USER" -c "CREATE ROLE replicator REPLICATION LOGIN PASSWORD 'example'"
echo 'host replication replicator all scram-sha-256' >>"$PGDATA/pg_hba.conf"
