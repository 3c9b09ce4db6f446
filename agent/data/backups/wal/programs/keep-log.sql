-- Makes :slot keep the log from :lsn on. It prints nothing, because the session's output is binary.
-- A slot that has exceeded its limit is replaced.
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE slot_name = :'slot' AND (restart_lsn IS NULL OR wal_status = 'lost') \g /dev/null
SELECT pg_create_physical_replication_slot(:'slot', true)
WHERE NOT EXISTS (SELECT FROM pg_replication_slots WHERE slot_name = :'slot') \g /dev/null
SELECT pg_replication_slot_advance(slot_name, :'lsn') FROM pg_replication_slots
WHERE slot_name = :'slot' AND restart_lsn < :'lsn' \g /dev/null
