-- Sets :dependents to the array that names all that `DROP TABLE :table CASCADE` would remove.
SELECT ARRAY(
  WITH RECURSIVE found(class, id, part, how) AS (
    SELECT 'pg_class'::regclass::oid, :'table'::regclass::oid, 0, 'i'::"char"
    UNION SELECT CASE WHEN ev_class IS NULL THEN classid ELSE 'pg_class'::regclass::oid END, coalesce(ev_class, objid), objsubid, deptype
    FROM found JOIN pg_depend ON refclassid = class AND refobjid = id AND part IN (0, refobjsubid)
    -- A view depends on a table through its rule.
    LEFT JOIN pg_rewrite r ON classid = 'pg_rewrite'::regclass AND r.oid = objid AND rulename = '_RETURN')
  SELECT DISTINCT type || ' ' || identity AS name FROM found, pg_identify_object(class, id, part)
  WHERE how IN ('n', 'a') AND identity !~ '^(pg_toast[.]|"RI_Constraint)'
) AS dependents \gset
