x-timing: &timing
  interval: 2s
  start_period: 1m

services:
  # Stage 1: compile the sources. If this fails, nothing else starts.
  compile:
    image: ${PYTHON_IMAGE:-python:3.13-slim}
    command: sh -c "python3 -m compileall /src && python3 -m zipapp /src --main api:main --output /artifacts/api.pyz"
    environment:
      PYTHONPYCACHEPREFIX: /tmp
    restart: "no"
    volumes:
      - ./src:/src:ro
      - artifacts:/artifacts

  # Stage 2: start the dependencies.
  redis:
    image: ${REDIS_IMAGE:-redis:7}
    tmpfs: /data
    healthcheck:
      <<: *timing
      test: [CMD, redis-cli, ping]
    depends_on:
      compile:
        condition: service_completed_successfully

  # Stage 3: start the services under test.
  api:
    image: ${PYTHON_IMAGE:-python:3.13-slim}
    command: python3 -u /artifacts/api.pyz
    init: true
    volumes:
      - artifacts:/artifacts:ro
      - ./data:/data # On Shoal, each environment gets its own copy.
    healthcheck:
      <<: *timing
      test: [CMD, python3, -c, "import socket; socket.create_connection(('127.0.0.1', 8000))"]
    depends_on:
      compile:
        condition: service_completed_successfully
        restart: true
      redis:
        condition: service_healthy

  gateway:
    image: ${NGINX_IMAGE:-nginx:alpine}
    ports:
      - "8080:80"
    volumes:
      - ./gateway.conf:/etc/nginx/conf.d/default.conf:ro
    depends_on:
      api:
        condition: service_healthy

volumes:
  artifacts:
