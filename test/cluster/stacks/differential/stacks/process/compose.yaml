services:
  plain:
    extends: &probe { file: ../base.yaml, service: probe }
    command: probe plain "two words" '' 'a"b' $$HOME * ${UNSET:-default}
    env_file: [service.env, { path: absent.env, required: false }]
    environment:
      EMPTY: ""
      NUMBER: 1.50
      BOOLEAN: true
      DOLLAR: a$$b
      LINES: "one\ntwo"
      UNICODE: 海 é
      BRACES: "{{.Name}} {{ value }}"
      dotted.name: kept
      OVERRIDDEN: by environment
      FROM_DOTENV:
      INTERPOLATED: ${FROM_DOTENV}/${UNSET-none}
      UNSET:
      # The image sets this one.
      VERSION:
  limited:
    extends: *probe
    command: probe limited
    user: "1234:5678"
    group_add: [staff, "99"]
    working_dir: /new/directory
    init: true
    tty: true
    stdin_open: true
    read_only: true
    cap_drop: [ALL]
    cap_add: [CHOWN]
    security_opt: ["no-new-privileges:true"]
    sysctls: { net.core.somaxconn: 777 }
    ulimits: { nofile: { soft: 500, hard: 600 }, core: 0 }
    devices: ["/dev/zero:/dev/extra"]
    mem_limit: 64m
    cpus: 0.5
    pids_limit: 200
    shm_size: 8m
    stop_signal: SIGHUP
    healthcheck: { test: "id -u >>/journal/check-user", interval: 2s }
  inherited:
    extends: *probe
    image: probe-configured:1
    healthcheck: { interval: 2s }
    network_mode: host
  overridden:
    extends: *probe
    image: probe-configured:1
    entrypoint: probe overridden
    user: root
    healthcheck: { disable: true }
    network_mode: none
    cpu_quota: 25000
    cpu_period: 50000
  cleared:
    extends: *probe
    image: probe-configured:1
    entrypoint: ""
    command: [probe, cleared, argument]
    healthcheck: { test: [CMD, sh, -c, "echo file >>/tmp/checked"], interval: 2s }
