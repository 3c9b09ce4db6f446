CREATE TABLE products AS SELECT id, md5(id::text) AS name FROM generate_series(1, 50000) AS id;
