-- Checks the dump that the session has just run, commits it, and prints the result as JSON.
CREATE FUNCTION pg_temp.fail(text) RETURNS void LANGUAGE plpgsql AS $$BEGIN RAISE '%', $1; END$$;
SELECT pg_temp.fail('the dump is incomplete') WHERE to_regclass('pg_temp.saved') IS NULL;
\ir ./find-kind.sql
SELECT pg_temp.fail('it is no longer an ordinary table') WHERE :'kind' = 'other';

SELECT :'kept' <> '' AS replaces, string_agg(quote_ident(key), ', ') AS columns FROM saved, jsonb_each(columns) \gset
\if :replaces
\ir ./replace-rows.sql
\endif

-- The result has the number of rows, the dependents that only the backup has, and the columns that it lacks.
\ir ./find-dependents.sql
\ir ./find-columns.sql
SELECT json_build_object('count', (SELECT count(*) FROM :table),
  'lost', ARRAY(SELECT unnest(dependents) EXCEPT SELECT unnest(:'dependents'::text[]) ORDER BY 1 LIMIT 100),
  'added', ARRAY(SELECT attname FROM unnest(:'column_names'::name[]) attname WHERE NOT columns ? attname LIMIT 100)
) AS result FROM saved \gset
ANALYZE :table;

-- Sequences come last, because a rollback does not undo `setval`. They only move forwards.
SELECT format('SELECT setval(%1$L, %2$s) FROM %1$s WHERE (%2$s::numeric - last_value) * %3$s >= is_called::int',
  seqrelid::regclass, value::bigint, seqincrement) FROM saved, jsonb_each_text(columns), pg_sequence
WHERE value IS NOT NULL AND seqrelid = pg_get_serial_sequence(:'table', key)::regclass \gexec
COMMIT;
\echo :result
