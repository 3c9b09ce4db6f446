own_addresses() { ip -4 -o address show scope global | awk '{ sub("/.*", "", $4); print $4 }'; }
addresses_of() { nslookup -type=a "$@" | awk '/^Name:/ { found = 1 } found && /^Address/ { print $2 }'; }
# Addresses differ between runs, so each one that a command prints is replaced by the service that has it.
owners() { for address in $("$@"); do cat "/journal/owner-$address" || echo 'no container'; done | sort -u; }
count() { "$@" | wc -l; }
reverse() { nslookup "$(cat "/journal/address-$1")" | awk '/name =/ { sub("[.]$", "", $NF); print $NF }'; }
responds() { test "$(fetch "$1")" != unreachable; }

announce() {
  for address in $(own_addresses); do echo "$service" >"/journal/owner-$address"; done
  echo "$address" >"/journal/address-$service"
  hostname >"/journal/hostname-$service"
  serve
  see 'address of own host name' owners hostname -i
  can 'has host name in HOSTNAME' test "$HOSTNAME" = "$(hostname)"
}

client() {
  announce
  see 'address of own service name' owners addresses_of client
  can 'has container id as host name' sh -c 'hostname | grep -Ex "[0-9a-f]{12}"'
  see 'interfaces on two networks' count own_addresses
  see 'extra host' awk '/fixed.example/ { print $1 }' /etc/hosts
  can 'has host gateway' grep host.docker.internal /etc/hosts
  can 'has localhost' grep -E '^127.0.0.1.*localhost' /etc/hosts
  can 'has default route' sh -c 'ip route | grep default'
  can 'has MTU of 1500' grep -x 1500 /sys/class/net/eth0/mtu
  can 'has name server 127.0.0.11' grep 127.0.0.11 /etc/resolv.conf
  after up
  for name in web Main_db direct names-pool-1 names-pool-2; do retry responds $name; done
  for name in web WEB web. www api.example.com linked names-web-1 web.names_default www.names_default \
    names-web-1.names_default web.names_back Main_db main_db the_database primary primary.corp.example store \
    store.names_back the_database.names_back pool names-pool-1 names-pool-2 names-pool-3 direct.example.com \
    names-direct-1 sidecar missing localhost; do
    see "connects to $name" fetch $name
  done
  see 'connects to host name of web' fetch "$(cat /journal/hostname-web)"
  see 'connects to address of web' fetch "$(cat /journal/address-web)"
  for name in web names-web-1 the_database primary direct; do see "address of $name" owners addresses_of $name; done
  see 'number of addresses of pool' count addresses_of pool
  see 'address of direct from 127.0.0.11' owners addresses_of direct 127.0.0.11
  can 'gets NXDOMAIN for IPv6 address of web' sh -c 'nslookup -type=aaaa web | grep NXDOMAIN'
  for name in web db direct; do
    see "reverse name of $name" reverse $name
    see "address of reverse name of $name" owners addresses_of "$(reverse $name)"
  done
  see 'source address at web' owners fetch web cgi-bin/client
  can 'is refused by closed port' sh -c 'timeout 20 nc web 9 2>&1 | grep refused'
  can 'shares a link with web' sh -c '! ip route get "$(cat /journal/address-web)" | grep via'
  retry timeout 20 wget -O- http://host.docker.internal:18000
  see 'connects to published port on host' echo yes
  can 'pings with raw socket' ping -c 1 -W 20 web
  for file in hosts hostname resolv.conf; do can "writes /etc/$file" sh -c "echo '# edited' >>/etc/$file"; done
  mark edited
}

web() {
  announce
  see 'connects to own service name' fetch web
  see 'address of own alias' owners addresses_of www
  after edited
  can 'sees edit of other resolv.conf' grep edited /etc/resolv.conf
  see 'connects to name on other network' fetch store
  can 'connects to address on other network' timeout 2 wget -O- "http://$(cat /journal/address-db):8000"
  see 'connects to link of other service' fetch linked
}

sidecar() {
  after edited
  retry responds client
  see 'connects to localhost' fetch localhost
  see 'connects to web' fetch web
  can 'has host name of web' test "$(hostname)" = "$(cat /journal/hostname-web)"
}

db() {
  announce
  see 'host name' hostname
  see 'full host name' hostname -f
  see 'domain name' cat /proc/sys/kernel/domainname
  see 'search domains' grep ^search /etc/resolv.conf
  see 'resolver options' sh -c 'grep ^options /etc/resolv.conf | tr " " "\n" | sort'
  see 'address of own container name' owners addresses_of the_database.
}

pool() { announce; }

direct() {
  announce
  see 'host name' hostname
  after up
  retry responds web
  can 'pings with NET_ADMIN' ping -c 1 -W 20 web
  can 'writes mounted resolv.conf' append /etc/resolv.conf
}
