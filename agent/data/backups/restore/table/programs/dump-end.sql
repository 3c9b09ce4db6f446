-- Prints the last statement of a dump, which marks it as complete. It creates the temporary table `saved`, with what depends on
-- :table, and with the last value of each column's sequence.
\ir ./find-dependents.sql
\ir ./find-columns.sql
SELECT format('CREATE TEMP TABLE saved AS SELECT %L::text[] AS dependents, %L::jsonb AS columns;', :'dependents',
  jsonb_object_agg(attname, pg_sequence_last_value(pg_get_serial_sequence(:'table', attname))))
FROM unnest(:'column_names'::name[]) attname;
