# PostgreSQL on three hosts. Patroni elects the primary, and keeps its lock in etcd.
# Clients write to primary.db:5432, and can read from replica.db:5432.
services:
  db:
    build: .
    hostname: "db-{{.Task.Slot}}"
    environment:
      PATRONI_NAME: "db-{{.Task.Slot}}"
      PATRONI_RESTAPI_CONNECT_ADDRESS: "db-{{.Task.Slot}}:8008"
      PATRONI_POSTGRESQL_CONNECT_ADDRESS: "db-{{.Task.Slot}}:5432"
      PATRONI_SUPERUSER_PASSWORD: ${DB_PASSWORD:?set the password of the user postgres}
      PATRONI_REPLICATION_PASSWORD: ${DB_PASSWORD}
      PATRONI_RESTAPI_USERNAME: patroni
      PATRONI_RESTAPI_PASSWORD: ${DB_PASSWORD}
    volumes:
      - data:/var/lib/postgresql/data
      - ./patroni.yml:/etc/patroni.yml:ro
    healthcheck:
      test: [CMD, curl, --fail, --silent, --output, /dev/null, "http://127.0.0.1:8008/readiness"]
      interval: 5s
      start_period: 5m
    stop_grace_period: 1m
    depends_on:
      etcd:
        condition: service_healthy
    deploy:
      replicas: 3
      placement:
        max_replicas_per_node: 1
    x-shoal:
      roles:
        primary: { http: 8008/primary }
        replica: { http: 8008/replica, shared: true }

  etcd:
    image: quay.io/coreos/etcd:v3.5.21
    hostname: "etcd-{{.Task.Slot}}"
    environment:
      ETCD_NAME: "etcd-{{.Task.Slot}}"
      ETCD_DATA_DIR: /etcd-data
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_ADVERTISE_CLIENT_URLS: "http://etcd-{{.Task.Slot}}:2379"
      ETCD_INITIAL_ADVERTISE_PEER_URLS: "http://etcd-{{.Task.Slot}}:2380"
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
      ETCD_AUTO_COMPACTION_RETENTION: 1h
    volumes:
      - etcd:/etcd-data
    healthcheck:
      test: [CMD, etcdctl, endpoint, health]
      interval: 5s
      timeout: 10s
      retries: 10
    deploy:
      replicas: 3
      placement:
        max_replicas_per_node: 1

volumes:
  data:
    name: "data-{{.Task.Slot}}"
  etcd:
    name: "etcd-{{.Task.Slot}}"
