services:
  web:
    # Only this host has the image.
    image: shoal-test:1
    restart: always
    volumes: [./uploads:/uploads]
    networks: [default, proxy]
    labels:
      traefik.enable: "true"
      traefik.docker.network: proxy
      traefik.http.routers.shop.rule: Host(`shop.example.com`)
      traefik.http.services.shop.loadbalancer.server.port: "80"

  db:
    image: postgres:15
    restart: always
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD: ${DB_PASSWORD}
    volumes: [db:/var/lib/postgresql/data]

  cache:
    # Its data is in an anonymous volume.
    image: redis:7
    restart: unless-stopped
    networks: [default, proxy]

volumes:
  db:

networks:
  proxy: { external: true }
