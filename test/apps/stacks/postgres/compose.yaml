x-healthcheck: &healthcheck
  test: [CMD-SHELL, pg_isready -h 127.0.0.1 -U shop]
  interval: 5s
  timeout: 5s
  retries: 20

services:
  primary:
    image: postgres:15.5
    restart: always
    command: -c wal_keep_size=256MB
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: example
    volumes:
      - primary-data:/var/lib/postgresql/data
      - ./initdb:/docker-entrypoint-initdb.d
    healthcheck: *healthcheck

  replica:
    image: postgres:15.5
    restart: always
    user: postgres
    environment:
      PGPASSWORD: example
    command:
      - bash
      - -ec
      - |
        [ -s "$$PGDATA/PG_VERSION" ] || pg_basebackup -h primary -U replicator -D "$$PGDATA" -R --checkpoint fast
        chmod 700 "$$PGDATA"
        exec postgres
    volumes:
      - replica-data:/var/lib/postgresql/data
    healthcheck: *healthcheck
    depends_on:
      primary:
        condition: service_healthy

  migrate:
    image: postgres:15.5
    command: psql postgres://shop:example@primary/shop -v ON_ERROR_STOP=1 -1 -f /migrations/001.sql
    volumes:
      - ./migrations:/migrations:ro
    depends_on:
      primary:
        condition: service_healthy

volumes:
  primary-data:
  replica-data:
