-- Runs once in the new server of the sample mesh. Each recorded backup has the whole server, so this removes what Shoal does not use.
ALTER SYSTEM SET wal_recycle = off;
ALTER SYSTEM SET wal_compression = on;
SELECT pg_reload_conf();
ALTER DATABASE template0 IS_TEMPLATE false;
DROP DATABASE template0;
SELECT $$
  DELETE FROM pg_description;
  DELETE FROM pg_statistic;
  DELETE FROM pg_collation WHERE collprovider = 'i';
  DROP SCHEMA IF EXISTS information_schema CASCADE
$$ AS shrink \gset
:shrink;
VACUUM FULL;
\connect template1
:shrink;
VACUUM FULL;
\connect postgres
:shrink;
VACUUM FULL;
SELECT pg_switch_wal();
CHECKPOINT;
