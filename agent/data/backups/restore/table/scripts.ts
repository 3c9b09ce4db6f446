import type { DatabaseRecord } from '../../../../../protocol/schemas/data/database.ts';
import { SESSION_OPTIONS } from '../../../databases/core/postgres-session.ts';

/** Both servers write values in the same way, whatever their settings. Terse errors leave out the content of rows. */
const SESSION = `
export PGUSER="$1" PGDATABASE="$2" PGCLIENTENCODING=UTF8 PGOPTIONS='-c search_path= -c DateStyle=ISO -c IntervalStyle=postgres
  -c extra_float_digits=3 -c row_security=off -c client_min_messages=error -c default_transaction_isolation=read\\ committed
  -c statement_timeout=0 -c lock_timeout=5s -c idle_in_transaction_session_timeout=60s ${SESSION_OPTIONS}'
table=$3 kept=$4
psql=(psql -XqAt --set ON_ERROR_STOP=1 --set VERBOSITY=terse --set "table=$table" --set "kept=$kept")`;

/** The rows of a table that others inherit from, such as a hypertable, could not be put back where they were. */
const KIND = `coalesce((SELECT CASE
  WHEN relkind NOT IN ('r', 'p') OR oid < 16384 THEN 'other'
  WHEN relkind = 'r' AND oid IN (SELECT inhparent FROM pg_inherits) THEN 'other'
  WHEN relispartition THEN 'partition' ELSE 'table' END FROM pg_class WHERE oid = to_regclass(:'table')), 'missing')`;

const COLUMNS = `pg_attribute WHERE attrelid = :'table'::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = ''`;

/** Names all that `DROP TABLE ... CASCADE` would remove. A view depends on a table through its rule. */
const DEPENDENTS = `WITH RECURSIVE found(class, id, part, how) AS (
    SELECT 'pg_class'::regclass::oid, :'table'::regclass::oid, 0, 'i'::"char"
    UNION SELECT CASE WHEN ev_class IS NULL THEN classid ELSE 'pg_class'::regclass::oid END, coalesce(ev_class, objid), objsubid, deptype
    FROM found JOIN pg_depend ON refclassid = class AND refobjid = id AND part IN (0, refobjsubid)
    LEFT JOIN pg_rewrite r ON classid = 'pg_rewrite'::regclass AND r.oid = objid AND rulename = '_RETURN')
  SELECT DISTINCT type || ' ' || identity AS name FROM found, pg_identify_object(class, id, part)
  WHERE how IN ('n', 'a') AND identity !~ '^(pg_toast[.]|"RI_Constraint)'`;

const probe = `exec "\${psql[@]}" <<'END'
SELECT to_json(${KIND});
END`;

/** The rows do not come from pg_dump, which would move sequences backwards. The last statement marks the dump as complete. */
const dump = `
readarray -d '' partitions < <("\${psql[@]}" -0 <<<"SELECT '--table=' || relid::text FROM pg_partition_tree(:'table')")
definition() {
  [ -n "$kept" ] || pg_dump --section "$1" --table "$table" "\${partitions[@]}" | sed '1,/^SET row_security/{/^SET .*_timeout = 0;$/d;}'
}
definition pre-data
"\${psql[@]}" <<'END'
SELECT string_agg(quote_ident(attname), ', ') AS columns FROM ${COLUMNS} \\gset
SELECT format(CASE :'kept' WHEN '' THEN 'COPY %2$s (%1$s) FROM stdin;'
  ELSE 'CREATE TEMP TABLE staged AS SELECT %s FROM %s WITH NO DATA; COPY staged FROM stdin;' END, :'columns', :'table');
COPY (SELECT :columns FROM :table) TO STDOUT;
END
echo '\\.'
definition post-data
"\${psql[@]}" <<'END'
SELECT format('CREATE TEMP TABLE saved AS SELECT %L::text[] AS dependents, %L::jsonb AS columns;', ARRAY(${DEPENDENTS}),
  jsonb_object_agg(attname, pg_sequence_last_value(pg_get_serial_sequence(:'table', attname)))) FROM ${COLUMNS};
END`;

/**
 * The table is locked only once all rows have arrived, and can still be read. The role `replica` turns off triggers, so that no
 * deletion cascades. That also turns off foreign keys, which are therefore checked here.
 */
const REPLACE_ROWS = `
LOCK :table IN EXCLUSIVE MODE;
CREATE SCHEMA IF NOT EXISTS shoal_replaced;
CREATE TABLE shoal_replaced.:"kept" AS TABLE :table;
SET session_replication_role = replica;
DELETE FROM :table;
INSERT INTO :table (:columns) OVERRIDING SYSTEM VALUE SELECT :columns FROM staged;
SELECT format('SELECT pg_temp.fail(%L) FROM (SELECT FROM %s c WHERE %s AND NOT EXISTS (SELECT FROM %s p WHERE %s) LIMIT 1) orphan',
  format('rows of %s would violate foreign key %I', conrelid::regclass, conname),
  conrelid::regclass, string_agg(format('c.%I IS NOT NULL', c.attname), ' AND '),
  confrelid::regclass, string_agg(format('p.%I OPERATOR(%s.%s) c.%I', p.attname, oprnamespace::regnamespace, oprname, c.attname), ' AND '))
FROM pg_constraint, unnest(conkey, confkey, conpfeqop) k(child, parent, equals), pg_attribute c, pg_attribute p, pg_operator o
WHERE contype = 'f' AND convalidated AND conparentid = 0 AND o.oid = equals
  AND (c.attrelid, c.attnum, p.attrelid, p.attnum) = (conrelid, child, confrelid, parent)
  AND ARRAY[conrelid, confrelid]::regclass[] && ARRAY(
    SELECT :'table'::regclass UNION SELECT relid FROM pg_partition_tree(:'table') UNION SELECT pg_partition_ancestors(:'table'))
GROUP BY conname, conrelid, confrelid \\gexec`;

/** Sequences come last, because a rollback does not undo `setval`. */
const load = `exec "\${psql[@]}" --output /dev/null --command BEGIN --file - --file /dev/fd/3 3<<'END'
CREATE FUNCTION pg_temp.fail(text) RETURNS void LANGUAGE plpgsql AS $$BEGIN RAISE '%', $1; END$$;
SELECT pg_temp.fail('the dump is incomplete') WHERE to_regclass('pg_temp.saved') IS NULL;
SELECT pg_temp.fail('it is no longer an ordinary table') WHERE ${KIND} = 'other';
SELECT :'kept' <> '' AS replaces, string_agg(quote_ident(key), ', ') AS columns FROM saved, jsonb_each(columns) \\gset
\\if :replaces ${REPLACE_ROWS}
\\endif
SELECT json_build_object('count', (SELECT count(*) FROM :table),
  'lost', ARRAY(SELECT unnest(dependents) EXCEPT (${DEPENDENTS}) ORDER BY 1 LIMIT 100),
  'added', ARRAY(SELECT attname FROM ${COLUMNS} AND NOT columns ? attname LIMIT 100)) AS result FROM saved \\gset
ANALYZE :table;
SELECT format('SELECT setval(%1$L, %2$s) FROM %1$s WHERE (%2$s::numeric - last_value) * %3$s >= is_called::int',
  seqrelid::regclass, value::bigint, seqincrement) FROM saved, jsonb_each_text(columns), pg_sequence
WHERE value IS NOT NULL AND seqrelid = pg_get_serial_sequence(:'table', key)::regclass \\gexec
COMMIT;
\\echo :result
END`;

const scripts = { probe, dump, load };

/**
 * Returns a command for a server's container. `probe` prints what a name refers to. `load` reads the output of `dump` in one transaction.
 *
 * @param table the result of `quotedTableName`
 * @param kept the table in the schema `shoal_replaced` that gets the current rows. Without it, the load fails if the table exists.
 */
export function tableCommandOf(
  task: keyof typeof scripts,
  { user, databaseName }: Pick<DatabaseRecord, 'user' | 'databaseName'>,
  table: string,
  kept = '',
): string[] {
  return [
    'bash',
    '-o',
    'pipefail',
    '-ec',
    `${SESSION}\n${scripts[task]}`,
    `${task}-table`,
    user,
    databaseName,
    table,
    kept,
  ];
}
