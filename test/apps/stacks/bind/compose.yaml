services:
  bind9:
    image: internetsystemsconsortium/bind9:9.18
    restart: always
    ports:
      - 1053:53/udp
      - 1053:53/tcp
    volumes:
      - ./config:/etc/bind:ro
      - ./zones:/var/lib/bind
    secrets:
      - update_key

secrets:
  update_key:
    file: ./update-key.conf
