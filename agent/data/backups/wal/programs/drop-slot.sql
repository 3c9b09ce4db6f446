-- Drops :slot if it exists. If :only is `standby`, a primary keeps it.
SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots
WHERE slot_name = :'slot' AND (:'only' <> 'standby' OR pg_is_in_recovery());
