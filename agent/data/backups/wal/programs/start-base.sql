-- Starts an online backup. The backup and its slot, which keeps the log from here on, end with the session. It prints nothing.
SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'idle_session_timeout' \g /dev/null
SELECT pg_create_physical_replication_slot('shoal_base_' || pg_backend_pid(), true, true) \g /dev/null
SELECT current_setting('server_version_num')::int >= 150000 AS has_new_names \gset
-- A spread checkpoint would delay every backup by minutes.
\if :has_new_names
SELECT pg_backup_start('shoal', true) AS start \gset
\else
SELECT pg_start_backup('shoal', true, false) AS start \gset
\endif
