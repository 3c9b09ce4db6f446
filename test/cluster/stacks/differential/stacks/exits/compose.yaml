services:
  finishes: { extends: &probe { file: ../base.yaml, service: probe }, command: probe finishes }
  fails: { extends: *probe, command: probe fails }
  server: { extends: *probe, command: probe server, ports: ["18001:8000"] }
  never: { extends: *probe, command: probe never, restart: "no" }
  always: { extends: *probe, command: probe always, restart: always, tmpfs: /memory }
  recovers: { extends: *probe, command: probe recovers, restart: on-failure }
  limited: { extends: *probe, command: probe limited, restart: "on-failure:2" }
  policy:
    extends: *probe
    command: probe policy
    deploy: { restart_policy: { condition: on-failure, max_attempts: 1 } }
  unhealthy:
    extends: *probe
    command: probe unhealthy
    restart: unless-stopped
    healthcheck: { test: "test ! -e /journal/up || { echo >>/tmp/failures; false; }", interval: 1s, retries: 1 }
