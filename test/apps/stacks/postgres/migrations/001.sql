CREATE TABLE IF NOT EXISTS orders (name text PRIMARY KEY);
CREATE TABLE IF NOT EXISTS migration_log (ran_at timestamptz NOT NULL);
INSERT INTO migration_log VALUES (now());
