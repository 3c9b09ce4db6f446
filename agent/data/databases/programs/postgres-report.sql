-- Analyzes the current database, and prints `empty NAME` or `filled NAME`.
SET statement_timeout = 0;
ANALYZE;
SET search_path = pg_catalog;
-- The objects of extensions do not count, and neither do PostgreSQL's own, whose IDs are below 16384.
SELECT CASE count(*) WHEN 0 THEN 'empty ' ELSE 'filled ' END || current_database() FROM (
  SELECT oid FROM pg_class WHERE relkind IN ('r', 'p', 'v', 'm', 'f') UNION SELECT oid FROM pg_proc
  UNION SELECT oid FROM pg_largeobject_metadata EXCEPT SELECT objid FROM pg_depend WHERE deptype = 'e'
) AS objects WHERE oid >= 16384
