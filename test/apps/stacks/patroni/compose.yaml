# Patroni and etcd with stand-in images, a route to the primary, and a client on every host.
# It has no max_replicas_per_node, so that one of three hosts can be drained.
services:
  db:
    image: example/patroni:3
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
    x-shoal:
      roles:
        primary: { http: 8008/primary }
        replica: { http: 8008/replica, shared: true }
      routes:
        - { route: tcp/5440:5432, role: primary }
        - { route: patroni.example.test:8008, role: primary }

  etcd:
    image: quay.io/coreos/etcd:v3.4.23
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

  client:
    image: example/patroni:3
    command: [sleep, infinity]
    environment:
      PGPASSWORD: ${DB_PASSWORD}
      PGCONNECT_TIMEOUT: "20"
    tmpfs: [/var/lib/postgresql/data]
    init: true
    deploy:
      mode: global

volumes:
  data:
    name: "data-{{.Task.Slot}}"
  etcd:
    name: "etcd-{{.Task.Slot}}"
