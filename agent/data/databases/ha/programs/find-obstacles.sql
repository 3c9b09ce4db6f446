-- Prints the settings of the server, a database or a role that rule out synchronous replication, such as `fsync=off, port=5433`.
SELECT string_agg(name || '=' || setting, ', ') FROM (
  SELECT name, setting, source FROM pg_settings UNION
  SELECT split_part(pair, '=', 1), lower(split_part(pair, '=', 2)), 'database' FROM pg_db_role_setting, unnest(setconfig) pair
) settings WHERE CASE name
  WHEN 'synchronous_commit' THEN setting NOT IN ('on', 'remote_apply')
  WHEN 'synchronous_standby_names' THEN source <> 'default'
  WHEN 'max_wal_senders' THEN setting::int < 6
  WHEN 'max_connections' THEN setting::int < 25
  WHEN 'port' THEN setting <> '5432'
  ELSE name IN ('fsync', 'full_page_writes', 'hot_standby') AND setting = 'off' END
