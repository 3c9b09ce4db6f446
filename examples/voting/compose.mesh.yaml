# Settings for a mesh of three hosts. Add them with: shoal up -f compose.yaml -f compose.mesh.yaml

# Shoal checks a starting container more often by itself. Three hosts on one small machine can be slow to start it.
x-healthcheck: &healthcheck
  interval: 10s
  start_period: 15m

services:
  web:
    healthcheck: *healthcheck
    deploy:
      replicas: 3

  redis:
    healthcheck: *healthcheck
    # With all data on one host, the app survives the loss of either of the other two.
    x-shoal:
      affinity: [with=db!]
    depends_on: [db]

  db:
    healthcheck: *healthcheck
