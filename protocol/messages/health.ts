/** English templates for the health of routes: closed ports, failing requests and proxies that are out of date. */
export const health = {
  'health.waiting-for-port': 'Waiting for port {port}, which a route uses. {listening}',
  'health.port-never-opened':
    'port {port} did not accept connections within {seconds} s. {listening}. Correct the port of the route, or remove the route',
  'health.port-changed':
    'this deploy changed a port, and port {port} has stayed closed for {seconds} s. {listening}. Give the app and its route the same port',
  'health.wrong-port':
    '{name} has not opened port {port}, which a route uses, and has listened only on other ports for {seconds} s. {listening}\n{advice}\nIf it opens port {port} later in its start, allow more than 5 minutes, for example with: shoal stack deploy STACK --healthy-deadline 10m',
  'health.exited-before-port': '{exit} before it opened the port of its route, {count} times in a row',
  'health.port-closed':
    'The route {route} of {app} leads to port {port}, which does not accept connections yet. {listening}',
  'health.waiting-for-published': 'Waiting for a published port to accept connections: {ports}. {listening}',
  'health.published-closed': 'No published port accepts connections: {ports}. {listening}',
  'health.app-ports-closed': '{app} runs, but may not work. {reason}',
  'health.check-port-closed': '{result}. The health check uses port {port}. {listening}',
  'health.check-refused': '{result}. {listening}',
  'health.listens-on': 'The container listens on {ports|port|ports} {ports}',
  'health.listens-on-loopback':
    'The container listens on {ports|port|ports} {ports}, but only on 127.0.0.1. Make it listen on 0.0.0.0',
  'health.listens-on-nothing': 'The container does not listen on any port',
  'health.still-starting': 'The app may still be starting',
  'health.listening-unknown': 'The ports on which the container listens are unknown',
  'health.route-failing': 'The route {route} of {app} fails most requests on {hosts}. {reason}',
  'health.status': 'The responses have a 5xx status',
  'health.refused': 'Connection refused on port {port}',
  'health.refused-listening': 'Connection refused on port {port}. {listening}',
  'health.connect-timeout': 'Connections to port {port} time out',
  'health.timeout': 'The app does not respond on port {port} in time',
  'health.closed': 'The app closes connections on port {port} without an HTTP response',
  'health.interim-response':
    'The app sends an interim response, such as 103 Early Hints, that the proxy cannot pass on',
  'health.no-replica': 'No replica is available',
  'health.auth-unavailable': 'The app or key that authenticates requests is not available',
  'health.not-loaded': 'The proxy cannot load the route',
  'health.proxy-out-of-date': 'The proxy on {host} is out of date, so requests to that host may fail. {reason}',
  'health.more-proxies-out-of-date':
    '{count} more {count|proxy is|proxies are} out of date. List them: shoal route hosts',
} as const;
