-- Prints the lines for import/core/report.ts: `empty NAME` or `filled NAME` for each database.
SELECT CONCAT(IF(schema_name IN (SELECT table_schema FROM tables UNION SELECT routine_schema FROM routines), 'filled ', 'empty '), schema_name)
FROM schemata WHERE schema_name NOT IN ('information_schema', 'mysql', 'performance_schema', 'sys') ORDER BY 1;
-- `pinned NAME` means that the database must keep its name. Code that names its own database would break under a new one.
SELECT DISTINCT CONCAT('pinned ', name) FROM (
  SELECT routine_schema AS name, routine_definition AS code FROM routines UNION SELECT event_schema, event_definition FROM events
  UNION SELECT trigger_schema, action_statement FROM triggers UNION SELECT table_schema, column_default FROM columns
) AS objects WHERE LOCATE(CONCAT(name, '.'), REPLACE(code, '`', ''));
-- So would the grants of other users than @user.
SELECT CONCAT('pinned ', REPLACE(Db, CHAR(92), '')) FROM mysql.db WHERE User <> @user UNION SELECT CONCAT('pinned ', Db) FROM mysql.tables_priv;
