-- Prints a COPY statement and the rows of :table. With :kept, the statement fills the temporary table `staged` instead.
\ir ./find-columns.sql
SELECT string_agg(quote_ident(attname), ', ') AS columns FROM unnest(:'column_names'::name[]) attname \gset
SELECT format(CASE :'kept' WHEN '' THEN 'COPY %2$s (%1$s) FROM stdin;'
  ELSE 'CREATE TEMP TABLE staged AS SELECT %s FROM %s WITH NO DATA; COPY staged FROM stdin;' END, :'columns', :'table');
COPY (SELECT :columns FROM :table) TO STDOUT;
