# Docker Compose ignores the constraints. In Shoal, they make lookups and connections cross hosts.
services:
  client:
    extends: &probe { file: ../base.yaml, service: probe }
    command: probe client
    networks: [default, back]
    links: ["web:linked"]
    extra_hosts: ["fixed.example:192.0.2.7", "host.docker.internal:host-gateway"]
    deploy: { placement: { constraints: [node.hostname == h1] } }
  web:
    extends: *probe
    command: probe web
    ports: ["18000:8000"]
    networks: { default: { aliases: [www, api.example.com] } }
    deploy: { placement: { constraints: [node.hostname == h2] } }
  sidecar:
    extends: *probe
    command: probe sidecar
    network_mode: service:web
  Main_db:
    extends: *probe
    command: probe db
    container_name: the_database
    hostname: primary
    domainname: corp.example
    dns_search: [corp.example]
    dns_opt: ["timeout:3"]
    networks: { back: { aliases: [store] } }
    deploy: { placement: { constraints: [node.hostname == h3] } }
  pool:
    extends: *probe
    command: probe pool
    deploy: { replicas: 2 }
  direct:
    extends: *probe
    command: probe direct
    hostname: direct.example.com
    cap_add: [NET_ADMIN]
    volumes: [./resolv.conf:/etc/resolv.conf]
    deploy: { endpoint_mode: dnsrr }
networks:
  back: { internal: true }
