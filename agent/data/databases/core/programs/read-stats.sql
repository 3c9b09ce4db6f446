-- server SIZE-BYTES CONNECTIONS MAX-CONNECTIONS
SELECT 'server', (SELECT sum(pg_database_size(oid)) FROM pg_database WHERE NOT datistemplate), count(*), current_setting('max_connections')
FROM pg_stat_activity WHERE backend_type = 'client backend' AND pid <> pg_backend_pid();
-- standby ADDRESS SYNC-STATE LAG-BYTES LAG-MS
SELECT 'standby', host(client_addr), sync_state, greatest(pg_current_wal_lsn() - replay_lsn, 0), greatest(round(extract(epoch FROM replay_lag) * 1000), 0)
FROM pg_stat_replication WHERE replay_lsn IS NOT NULL LIMIT 32;
