-- Puts the database :from in the place of the empty database :to.
SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname IN (:'from', :'to');
DROP DATABASE :"to";
ALTER DATABASE :"from" RENAME TO :"to";
-- Shoal's own sessions connect to the database `postgres`, so it must exist.
SELECT 'CREATE DATABASE postgres' WHERE :'from' = 'postgres' \gexec
