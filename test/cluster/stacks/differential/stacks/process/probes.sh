variables() { tr '\0\n\t' '\n|>' </proc/$$/environ | sort; }
own_variables() { variables | grep -Ev '^(SHOAL_|HOSTNAME=|VERSION=)'; }
status() { awk -v key="$1:" '$1 == key { print $2 }' /proc/$$/status; }
streams() { for fd in 0 1 2; do readlink /proc/$$/fd/$fd | tr -d '0-9[]:'; done; }
# These read cgroup v2, or else v1.
memory_limit() { cat /sys/fs/cgroup/memory.max || cat /sys/fs/cgroup/memory/memory.limit_in_bytes; }
pids_limit() { cat /sys/fs/cgroup/pids.max || cat /sys/fs/cgroup/pids/pids.max; }
cpus() { (cat /sys/fs/cgroup/cpu.max || cat /sys/fs/cgroup/cpu/cpu.cfs_quota_us /sys/fs/cgroup/cpu/cpu.cfs_period_us) | xargs | awk '{ print ($1 + 0 > 0 ? $1 / $2 : "all") }'; }

on_stop() { see 'stop signal' echo "$1"; }

describe() {
  see arguments printf '[%s]' "$@"
  see user id
  see 'working directory' pwd
  see variables own_variables
  see 'pid 1' cat /proc/1/comm
  see umask umask
  see streams streams
  see cpus cpus
  see 'size of /dev/shm' sh -c 'df -k /dev/shm | awk "NR == 2 { print \$2 }"'
  can 'writes root file system' append /tmp/file
}

plain() {
  describe "$@"
  see 'image variable without value' echo "${VERSION-unset}"
  can 'has SHOAL variables' sh -c 'env | grep ^SHOAL_'
  see capabilities status CapBnd
  can 'is killed first without memory' grep -x 700 /proc/$$/oom_score_adj
  can 'has /.dockerenv' test -e /.dockerenv
  see 'root directory' sh -c 'ls -A / | grep -v lib64'
  see 'first unprivileged port' cat /proc/sys/net/ipv4/ip_unprivileged_port_start
  see 'groups that can ping' cat /proc/sys/net/ipv4/ping_group_range
  can 'writes /dev/stdout' append /proc/1/fd/1
}

limited() {
  describe "$@"
  see capabilities status CapBnd
  see 'no new privileges' status NoNewPrivs
  see sysctl cat /proc/sys/net/core/somaxconn
  see ulimits grep -E 'open files|core' /proc/1/limits
  see device stat -c '%F %t:%T' /dev/extra
  see 'memory limit' memory_limit
  see 'pids limit' pids_limit
  can 'is killed first without memory' grep -x 700 /proc/$$/oom_score_adj
  retry grep . /journal/check-user
  see 'user of health check' head -n 1 /journal/check-user
}

health_check() {
  retry test -s /tmp/checked
  see 'health check' head -n 1 /tmp/checked
}

inherited() {
  describe "$@"
  see 'image variable' echo "$VERSION"
  see 'image volume' stat -c '%n %a %u' declared declared/*
  can 'has name of host' sh -c 'hostname | grep -x "h[0-9]"'
  health_check
}

overridden() {
  describe "$@"
  see addresses sh -c 'ip -4 -o address | awk "{ print \$4 }"'
}

cleared() {
  describe "$@"
  health_check
}
