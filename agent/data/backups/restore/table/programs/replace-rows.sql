-- Copies the rows of :table to shoal_replaced.:kept, and replaces them with the :columns of `staged`.
-- The table is locked only now that all rows have arrived, and can still be read.
LOCK :table IN EXCLUSIVE MODE;
CREATE SCHEMA IF NOT EXISTS shoal_replaced;
CREATE TABLE shoal_replaced.:"kept" AS TABLE :table;

-- The role `replica` turns off triggers, so that no deletion cascades.
SET session_replication_role = replica;
DELETE FROM :table;
INSERT INTO :table (:columns) OVERRIDING SYSTEM VALUE SELECT :columns FROM staged;

-- That role also turns off foreign keys. This checks each one that starts or ends at the table, its partitions or its parents.
SELECT format('SELECT pg_temp.fail(%L) FROM (SELECT FROM %s c WHERE %s AND NOT EXISTS (SELECT FROM %s p WHERE %s) LIMIT 1) orphan',
  format('rows of %s would violate foreign key %I', conrelid::regclass, conname),
  conrelid::regclass, string_agg(format('c.%I IS NOT NULL', c.attname), ' AND '),
  confrelid::regclass, string_agg(format('p.%I OPERATOR(%s.%s) c.%I', p.attname, oprnamespace::regnamespace, oprname, c.attname), ' AND '))
FROM pg_constraint, unnest(conkey, confkey, conpfeqop) k(child, parent, equals), pg_attribute c, pg_attribute p, pg_operator o
WHERE contype = 'f' AND convalidated AND conparentid = 0 AND o.oid = equals
  AND (c.attrelid, c.attnum, p.attrelid, p.attnum) = (conrelid, child, confrelid, parent)
  AND ARRAY[conrelid, confrelid]::regclass[] && ARRAY(
    SELECT :'table'::regclass UNION SELECT relid FROM pg_partition_tree(:'table') UNION SELECT pg_partition_ancestors(:'table'))
GROUP BY conname, conrelid, confrelid \gexec
