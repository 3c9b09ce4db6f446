# Settings for a mesh of three hosts. Add them with: shoal up -f compose.yaml -f compose.mesh.yaml
services:
  web:
    deploy:
      replicas: 3

  # With all data on one host, the app survives the loss of either of the other two.
  redis:
    x-shoal:
      affinity: [with=db!]
