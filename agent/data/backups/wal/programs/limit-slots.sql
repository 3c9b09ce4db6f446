-- Limits the log that a slot can hold back to :segments of 16 MiB, from 32 MiB to 8 GiB.
-- A user's own limit stays. Shoal knows its own by the extra megabyte, which PostgreSQL rounds off.
SELECT format('ALTER SYSTEM SET max_slot_wal_keep_size = %s', wanted), 'SELECT pg_reload_conf()'
FROM pg_settings, least(greatest(:segments, 2), 512) AS segments, int8(segments * 16 + 1) AS wanted
WHERE name = 'max_slot_wal_keep_size' AND setting <> wanted::text AND (setting = '-1' OR setting::int % 16 = 1) \gexec
