# compose.yaml sets each member's name, addresses and passwords.
scope: db
restapi:
  listen: 0.0.0.0:8008
etcd3:
  hosts: etcd-1:2379,etcd-2:2379,etcd-3:2379

# These settings are read once, when the cluster is created. Change them later with `patronictl edit-config`.
bootstrap:
  dcs:
    # A lost primary is replaced after about this many seconds.
    ttl: 20
    loop_wait: 2
    retry_timeout: 8
    # A commit is acknowledged only when a second member has it, and only that member is promoted.
    synchronous_mode: true
    synchronous_mode_strict: true
    postgresql:
      use_pg_rewind: true
  initdb:
    - encoding: UTF8
    - data-checksums

postgresql:
  listen: 0.0.0.0:5432
  data_dir: /var/lib/postgresql/data/pgdata
  pgpass: /tmp/pgpass
  authentication:
    superuser:
      username: postgres
    replication:
      username: replicator
  pg_hba:
    - local all all peer
    - host all all all scram-sha-256
    - host replication replicator all scram-sha-256
