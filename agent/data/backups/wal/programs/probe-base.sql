-- Prints what rules out an online backup of the volume at :volume, or `none`.
SELECT CASE
  WHEN pg_is_in_recovery() THEN 'standby'
  WHEN current_setting('wal_level') = 'minimal' THEN 'wal-level'
  WHEN (SELECT count(*) FROM pg_replication_slots) >= current_setting('max_replication_slots')::int THEN 'slots'
  WHEN EXISTS (
    SELECT FROM pg_tablespace, pg_tablespace_location(oid) AS location
    WHERE location LIKE '/%' AND NOT starts_with(location, :'volume' || '/')
  ) THEN 'layout'
  ELSE 'none'
END;
