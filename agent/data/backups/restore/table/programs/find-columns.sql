-- Sets :column_names to the array of the columns of :table that can be written.
SELECT ARRAY(
  SELECT attname FROM pg_attribute WHERE attrelid = :'table'::regclass AND attnum > 0 AND NOT attisdropped AND attgenerated = ''
) AS column_names \gset
