-- The limit keeps the answer under 64 KiB, also with the longest names.
SELECT coalesce(json_agg(json_build_array(nspname, relname)), '[]') FROM (
  SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
  WHERE relkind IN ('r', 'p') AND c.oid >= 16384 AND NOT relispartition AND relpersistence <> 't' AND nspname <> 'shoal_replaced'
  ORDER BY nspname <> 'public', nspname, relname LIMIT 450) AS tables;
