-- Sets :kind to what :table is: `table`, `partition`, `missing` or `other`.
SELECT coalesce((SELECT CASE
  WHEN relkind NOT IN ('r', 'p') OR oid < 16384 THEN 'other'
  -- The rows of a table that others inherit from, such as a hypertable, could not be put back where they were.
  WHEN relkind = 'r' AND oid IN (SELECT inhparent FROM pg_inherits) THEN 'other'
  WHEN relispartition THEN 'partition' ELSE 'table' END FROM pg_class WHERE oid = to_regclass(:'table')), 'missing') AS kind \gset
