/** English templates for the messages of `agent/traffic/dns`. */
export const dns = {
  'dns.route-without-name':
    'The route {route} does not exist, is not served, or has no name. List the routes with: shoal route ls',
  'dns.domain-ready': '{name} resolves to the mesh.',
  'dns.domain-localhost': "{name} always resolves to the visitor's own machine, and needs no DNS record.",
  'dns.domain-private': '{name} resolves to the mesh, at private addresses. Only clients in that network can reach it.',
  'dns.domain-missing':
    '{name} has no DNS record yet. A new record usually appears within minutes, but resolvers may take an hour.',
  'dns.domain-other-record':
    'Shoal manages the DNS zone {zone}, but {name} resolves to {addresses}. If your DNS provider has another record for that name, remove it, because Shoal does not replace it. To check, run: shoal dns check {zone}',
  'dns.domain-managed':
    'Shoal manages {name} in the DNS zone {zone}, so there is no record to create. It does not resolve to the mesh yet. If that lasts, run: shoal dns check {zone}',
  'dns.domain-elsewhere': '{name} resolves to {addresses}, not to the mesh. Replace its records at your DNS provider.',
  'dns.domain-stale':
    '{name} also resolves to {addresses}, so some visitors do not reach the mesh. Delete those records.',
  'dns.domain-stale-ipv6':
    '{name} has an AAAA record for {addresses}, which is not the mesh. Browsers and ACME servers try IPv6 first. Delete that record.',
  'dns.domain-maybe-router':
    '{name} resolves to {addresses}, and the hosts know only their private addresses. This works if that address forwards ports 80 and 443 to an ingress host.',
  'dns.domain-cloudflare':
    '{name} is proxied by Cloudflare, which hides where its records point. If the certificate is not issued, set the records to "DNS only" until it is.',
  'dns.domain-proxy': '{name} resolves to the trusted proxy {addresses}.',
  'dns.domain-lookup-failed':
    "This host's resolvers did not answer for {name}. Check its name servers, and /etc/resolv.conf on the host.",
  'dns.note-cname': 'For a name outside the DNS zone, create a CNAME record with the target {zone}.',
  'dns.note-bare-domain':
    'A bare domain such as example.com cannot have a CNAME. Add it as a DNS zone at Cloudflare or with RFC 2136.',
  'dns.note-domain-inside': 'Routes without a name are served as APP-STACK.{domain}.',
  'dns.note-domain-outside':
    'The ingress domain {domain} is outside the DNS zone. Create the record "*.{domain}. CNAME {zone}."',
  'dns.no-provider-records':
    'The mesh serves {zone} itself, so it has no records at a provider. Remove it without that option.',
  'dns.zone-problem': 'DNS zone {zone}: {problem}',
  'dns.name-invalid': '"{name}" is not a domain name. Use a name such as apps.example.com, without a wildcard.',
  'dns.zone-overlaps':
    '{zone} overlaps the DNS zone {other}, which the mesh already has. Use that DNS zone, or remove it with: shoal dns rm {other}',
  'dns.too-few-hosts':
    'A DNS zone needs two name servers, and {count} {count|host is|hosts are} suitable. A name server must be healthy, not drained, not behind NAT, and have no container that publishes port 53. Add a host with: shoal host add',
  'dns.too-few-named': 'A DNS zone needs at least two name servers. Name two different hosts.',
  'dns.host-not-found': 'No single host matches "{host}". List the hosts with: shoal host ls',
  'dns.host-behind-nat': '{host} is behind NAT, so resolvers cannot reach it. Choose another host.',
  'dns.host-port-taken': 'A container on {host} publishes port 53, and would get the queries. Choose another host.',
  'dns.host-unsuitable':
    '{host} cannot be a name server, because it has no IP address or its network service is not running. Choose another host.',
  'dns.server-repeated': '{name} is given twice. Each name server needs its own host and name.',
  'dns.server-name-used': '{name} is the name of a route or a DNS zone. Give the name server another name.',
  'dns.name-reserved': '{name} is the name of a name server. Choose another name.',
  'dns.zone-not-owned':
    '{name} is in the DNS zone {zone}, which all teams share. A mesh admin can give this name to the team with: shoal team transfer domain {name} {team}',
  'dns.wildcard-shared': '{name} would cover the names of other teams. Use a wildcard below a name of your own.',
  'dns.parent-unknown':
    'The delegation of {zone} was not checked, because {host} found no server of its parent zone that responds. Check the resolver of {host}, and allow outgoing UDP to port 53.',
  'dns.not-delegated':
    '{zone} is not delegated to the mesh: {servers} {servers|has|have} no NS records for it. Create the records that this command lists: shoal dns check {zone}',
  'dns.record-missing': 'The record "{record}" is missing at {servers}. Create it.',
  'dns.record-stale': 'The record "{record}" at {servers} is out of date. Delete it.',
  'dns.foreign-servers':
    '{zone} is delegated to {names}, not to the mesh. Replacing these NS records ends all other records of the DNS zone, such as MX. If it has any, serve a subdomain instead.',
  'dns.no-response':
    'The name server {name} ({host}) does not respond to {from} at {address}. Allow UDP and TCP port 53 in its firewalls, and check that the service shoal-network runs on it.',
  'dns.not-authoritative':
    'The server at {address} does not answer for {zone}, although it should be {name} ({host}). Check whether another program uses port 53 on {host}.',
  'dns.server-removed':
    'The name server {name} ({host}) was removed from the mesh. Choose a replacement, and get the records to change, with: shoal dns set {zone}',
  'dns.server-behind-nat':
    'The name server {name} ({host}) is behind NAT. Choose a replacement with: shoal dns set {zone}',
  'dns.server-down': 'The name server {name} ({host}) is down. Resolvers use the others until it returns.',
  'dns.too-few-alive':
    'Only {count} of its {total} name servers {count|is|are} healthy. Without any, its names stop resolving. Start {hosts}, or choose other hosts with: shoal dns set {zone} --name-server HOST',
  'dns.private-addresses':
    '{hosts} {hosts|has a private address|have private addresses}, which resolvers and visitors on the internet cannot use. Visitors get private addresses only if no ingress host has a public one. If a host has a public address, set SHOAL_PUBLIC_ADDRESS in its /etc/shoal/env and restart its agent.',
} as const;
