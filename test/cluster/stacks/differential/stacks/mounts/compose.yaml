services:
  writer:
    extends: &probe { file: ../base.yaml, service: probe }
    command: probe writer ${REVISION}
    volumes:
      - named:/image/named
      - /image/anonymous
      - ./missing:/image/missing
      - ./empty:/image/empty
      - ./writable:/image/writable
      - ./shared.conf:/files/shared.conf
      - ./edited.conf:/files/edited.conf
      - { type: tmpfs, target: /long, tmpfs: { size: 2m, mode: 0750 } }
    tmpfs: ["/short:size=1m"]
    secrets: [{ source: from_variable, target: restricted, uid: "1000", gid: "50", mode: 0440 }]
  reader:
    extends: *probe
    command: probe reader
    volumes:
      - named:/named:ro
      - ./writable:/writable:ro
      - ./writable/inner:/inner
      - ./writable/file:/file:ro
      - ./shared.conf:/shared.conf
  watcher: { extends: *probe, command: probe watcher, volumes: [./settings:/settings] }
  owner:
    extends: *probe
    command: probe owner ${REVISION}
    user: app
    volumes:
      - ./shipped:/image/shipped:ro
      - ./outer:/outer:ro
      - ./public.conf:/outer/replaced:ro
      - ./public.conf:/files/public.conf:ro
      - ./private.key:/files/private.key:ro
      - ./script.sh:/files/script.sh:ro
      - ./own.conf:/files/own.conf
      - ./own:/own
    secrets: [from_file, from_variable]
    configs: [from_file, { source: inline, target: /files/inline }]
volumes:
  named:
secrets:
  from_file: { file: ./private.key }
  from_variable: { environment: PASSWORD }
configs:
  from_file: { file: ./public.conf }
  inline: { content: "password is ${PASSWORD}" }
