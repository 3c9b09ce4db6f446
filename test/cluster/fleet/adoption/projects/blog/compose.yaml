services:
  site:
    image: nginx:1
    restart: always
    labels:
      traefik.enable: "true"
      traefik.http.routers.blog.rule: Host(`blog.example.com`)
      traefik.http.services.blog.loadbalancer.server.port: "80"

networks:
  default: { name: proxy, external: true }
