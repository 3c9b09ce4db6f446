services:
  probe:
    image: probe-plain:1
    environment: { STACK: "${COMPOSE_PROJECT_NAME}" }
    volumes: ["${JOURNAL}:/journal"]
