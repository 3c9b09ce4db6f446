version: "3.8"

services:
  api:
    image: shoal-test:2
    ports: ["8090:80"]
    secrets: [key]
    deploy: { replicas: 2 }

  kv:
    # Swarm would delete its anonymous volume with the task.
    image: redis:7
    command: redis-server --save "1 1"

secrets:
  key: { external: true }
