# web queues votes in Redis, and worker stores them in PostgreSQL.
x-app: &app
  build:
    context: app
    args:
      PYTHON_IMAGE: ${PYTHON_IMAGE:-python:3.13-slim}
  init: true
  environment:
    PGHOST: db
    PGUSER: postgres
    PGPASSWORD: ${DB_PASSWORD:-example}
  depends_on:
    redis:
      condition: service_healthy
    db:
      condition: service_healthy

x-timing: &timing
  interval: 2s
  start_period: 1m

services:
  web:
    <<: *app
    command: python3 -u web.py
    ports:
      - "80:8000"
    healthcheck:
      <<: *timing
      test: [CMD, python3, -c, "import socket; socket.create_connection(('127.0.0.1', 8000))"]

  worker:
    <<: *app
    command: python3 -u worker.py
    restart: unless-stopped

  redis:
    image: ${REDIS_IMAGE:-redis:7}
    volumes:
      - queue:/data
    healthcheck:
      <<: *timing
      test: [CMD, redis-cli, ping]

  db:
    image: ${POSTGRES_IMAGE:-postgres:17}
    environment:
      POSTGRES_PASSWORD: ${DB_PASSWORD:-example}
    volumes:
      - votes:/var/lib/postgresql/data
    healthcheck:
      <<: *timing
      test: [CMD, pg_isready, --host, 127.0.0.1, --username, postgres]

volumes:
  queue:
  votes:
