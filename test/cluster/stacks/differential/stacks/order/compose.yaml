services:
  db:
    extends: &probe { file: ../base.yaml, service: probe }
    command: probe db
    healthcheck: { test: test -e /journal/db-ready, interval: 1s, start_period: 4m }
  # db is not healthy until this service has connected to it.
  early:
    extends: *probe
    command: probe early
    depends_on: [db]
    stop_grace_period: 2s
  migrate:
    extends: *probe
    command: probe migrate
    depends_on: { db: { condition: service_healthy } }
  app:
    extends: *probe
    command: probe app ${REVISION}
    stop_grace_period: 1m
    healthcheck: { test: test -e /tmp/ready, interval: 2s, start_period: 4m }
    depends_on:
      db: { condition: service_healthy }
      migrate: { condition: service_completed_successfully }
      optional: { condition: service_started, required: false }
  follower:
    extends: *probe
    command: probe follower
    depends_on: { app: { condition: service_started, restart: true } }
  seed: { extends: *probe, command: probe seed }
  optional: { extends: *probe, command: probe optional, profiles: [debug] }
