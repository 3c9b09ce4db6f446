exit_later() { after up; exit "$1"; }

finishes() { exit 0; }
fails() { [ $run -gt 1 ] || exit_later 1; }
server() { serve; [ $run -gt 1 ] || exit_later 0; }
never() { serve; after reached-never; exit 1; }
recovers() { exit_later $((run == 1)); }
limited() { exit_later 1; }
policy() { exit_later 1; }

always() {
  can 'keeps files and host name' grep -x "$(hostname)" /tmp/hostname
  can 'keeps tmpfs' test -e /memory/hostname
  hostname | tee /tmp/hostname >/memory/hostname
  [ $run -gt 2 ] || exit_later 0
  retry timeout 20 wget -O- http://never:8000
  mark reached-never
  after failed-often
  see 'connects to unhealthy service' fetch unhealthy
  see 'connects to finished service' fetch finishes
}

# This takes several seconds, in which a wrong restart of another service would show.
unhealthy() {
  serve
  retry awk 'END { exit NR < 6 }' /tmp/failures
  see 'survives failed checks' echo yes
  mark failed-often
}
