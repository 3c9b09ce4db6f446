/** English templates for the messages of `agent/traffic/ingress`. */
export const ingress = {
  'ingress.syntax-invalid':
    '"{text}" is not a route. Write PORT, NAME:PORT, NAME/PATH:PORT, tls/NAME:PORT, tcp/HOST_PORT:PORT or udp/HOST_PORT:PORT, where PORT is the port of the container.',
  'ingress.syntax-port': 'The route "{text}" has an invalid port. Use a number from 1 to 65535.',
  'ingress.setting-size': '"{text}" is not a size. Use a value such as 100m, or none for no limit.',
  'ingress.setting-duration': '"{text}" is not a duration. Use a value such as 30s, 5m or 1h30m.',
  'ingress.setting-integer': '"{text}" is not an integer from {min} to {max}.',
  'ingress.setting-fallback': '"{text}" is not a fallback. Write APP:PORT for an app in the same stack, or none.',
  'ingress.setting-two-fallbacks': 'A fallback is either an app or a fixed response. Remove one of them.',
  'ingress.setting-boolean': 'Use true or false.',
  'ingress.setting-unknown': 'Unknown setting. The settings are {fields*, }.',
  'ingress.setting-route-missing': 'The field "route" is missing. Add it, as in "route: shop.example.com:8080".',
  'ingress.http-only': 'TCP, UDP and TLS routes do not support "{field}". Remove it, or use an HTTP route.',
  'ingress.tls-only': 'Only TLS routes can send the PROXY protocol. Use a route such as tls/shop.example.com:443.',
  'ingress.tls-needs-name': 'A TLS route needs a host name, as in tls/shop.example.com:443.',
  'ingress.tls-name-shared':
    'A TLS route takes all HTTPS traffic for {name}, so only one app can have routes for that name. Remove the route {route} of {app} first: shoal route rm {id}',
  'ingress.proxy-ports-need-trust':
    'The PROXY protocol is accepted only from trusted proxies, and there are none. Name yours with shoal setting set ingress --trusted-proxy CIDR.',
  'ingress.proxy-port-taken': 'Port {port} is already used by a route or for the PROXY protocol. Choose another port.',
  'ingress.not-on-internal':
    'An internal route is reached by the name of its app, so it does not support "{field}". Give only a port, such as 8080.',
  'ingress.http-port':
    'An HTTP route cannot choose its host port. Use {targetPort} for an assigned port, or tcp/{port}:{targetPort} for a fixed one.',
  'ingress.name-invalid':
    '"{name}" is not a valid host name. Use letters, digits, dashes and dots, as in shop.example.com or *.example.com.',
  'ingress.selector-invalid': '"{rule}" is not a rule. Use one such as zone==a, zone!=a, zone in (a,b) or cores>=16.',
  'ingress.no-host-selected': 'No host matches the selector, so no public HTTP route is served.',
  'ingress.public-port-tls':
    'Route {route} of {app} passes TLS through, so it does not work at the public HTTP port {port}. Add an HTTP route instead.',
  'ingress.public-port-team-only':
    'Route {route} of {app} is for team members only. Their sign-in needs HTTPS, so it does not work at the public HTTP port {port}. Remove that rule.',
  'ingress.public-port-redirect':
    'Route {route} of {app} redirects to HTTPS, so it does not work at the public HTTP port {port}. Turn off its redirect.',
  'ingress.domain-invalid':
    '"{domain}" is not a valid domain. Use a name without a wildcard, such as apps.example.com.',
  'ingress.domain-conflict':
    'With this domain, the routes {ids* and } would both serve {name}. Remove one of them first: shoal route rm ID',
  'ingress.path-needs-name': 'A route with a path needs a host name, as in shop.example.com/api:8080.',
  'ingress.default-with-path': 'The default route serves all paths, so it cannot have one. Remove the path.',
  'ingress.path-invalid':
    '"{path}" is not a valid path prefix. Use segments of letters, digits and . _ ~ @ -, as in /api/v1.',
  'ingress.port-ssh': 'Port 22 is reserved for SSH to the hosts. Choose another host port, as in tcp/2222:22.',
  'ingress.port-http':
    'Port {port} is reserved for HTTP routes. Add a route with a name, such as shop.example.com:8080, or choose another host port.',
  'ingress.port-shoal': 'Shoal itself uses port {port}. Choose another host port.',
  'ingress.port-used':
    'Port {port} is in use on {host}, and the route needs it on every host. Choose another host port, or stop the program or container that uses it.',
  'ingress.port-published':
    'Port {port} cannot be both published and routed. Remove the published port: the route does not need it.',
  'ingress.no-free-port':
    'All ports from {first} to {last} are in use. Give the route a name, or remove a route that you no longer need.',
  'ingress.too-many-routes':
    'A mesh can have {max} routes, and an app {perApp}. Remove a route that you no longer need.',
  'ingress.route-repeated': 'The address of the route {route} is given twice. Remove one of the two.',
  'ingress.app-without-network':
    '{app} has the network mode none, so no route can reach it. Deploy it with a network first.',
  'ingress.fallback-not-found':
    'The fallback app {stack}/{app} does not exist. Deploy it first. It must be in the same stack as the route.',
  'ingress.address-taken':
    '{what} already belongs to the route {route} of {app}. Choose another address, or remove that route: shoal route rm {id}',
  'ingress.default-taken':
    'The route {route} of {app} is already the default. To change that: shoal route add {app} {route} --no-default',
  'ingress.route-not-found': '{app} has no route {route}. To list its routes: shoal route ls {app}',
  'ingress.route-set': 'Set the route {route} of {app}',
  'ingress.route-deleted': 'Removed the route {route} of {app}',
  'ingress.conflict-lost': 'The route {route} of {app} conflicts with an older route, which wins. {reason}',
  'ingress.conflict-moved':
    '{what} was assigned twice. Another app had it first, so the route {route} of {app} gets a new URL',
  'ingress.ports-taken':
    '{ports|Port|Ports} {ports} {ports|is|are} in use by another program on {host}. Stop that program, or exclude the host: shoal setting set ingress --selector LABEL==VALUE',
  'ingress.probe-open': '{from} reaches the routes of {host} at {address}, on TCP {ports|port|ports} {ports}',
  'ingress.probe-blocked':
    "{from} cannot reach the routes of {host} at {address}, on TCP {ports|port|ports} {ports}. Allow {ports|it|them} in your cloud's firewall and on {host}, for example with 'ufw allow {port}/tcp' or 'firewall-cmd --add-port={port}/tcp' with and without --permanent. If you restrict access on purpose, allow the mesh's hosts too",
  'ingress.probe-partial': 'Not all route ports of {host} were checked from another host: {count} skipped',
  'ingress.probe-alone':
    'The firewall of {host} was not checked, because no other host is reachable. Try TCP {ports|port|ports} {ports} from another machine',
  'ingress.probe-no-response':
    'The firewall of {host} was not checked, because the hosts that were asked did not respond. Try TCP {ports|port|ports} {ports} from another machine',
  'ingress.probe-ipv4-only':
    'TCP and UDP routes work only over IPv4, but {host} advertises an IPv6 address. Connect to an IPv4 address of the host',
  'ingress.proxy-failed': '{host} cannot update its HTTP routes. {reason}',
  'ingress.route-skipped':
    'The proxy on {host} cannot load the route {route} of {app}, which responds with 503: {reason}',
  'ingress.endpoint-skipped':
    'The proxy on {host} skips the replica at {address} of the route {route} of {app}: {reason}',
  'ingress.certificate-skipped':
    'The proxy on {host} cannot use the certificate for {name}, and serves the next best one: {reason}. Replace it: shoal cert ls',
  'ingress.recovered': '{host} serves all its routes again',
  'ingress.breaker-opened': 'The circuit breaker for {address} opened on {host} (route {route} of {app})',
  'ingress.breaker-half-open': 'The circuit breaker for {address} is half-open on {host} (route {route} of {app})',
  'ingress.breaker-closed': 'The circuit breaker for {address} closed on {host} (route {route} of {app})',
} as const;
