import { connect } from 'node:net';
import { PROBE_EVERY_MS, type ProxyProbe } from '../../core/ingress-health.ts';

/** With this query, the proxy does not take the request for a load balancer's, which a shutdown waits for. */
const REQUEST = 'GET /.well-known/shoal/health?dns HTTP/1.0\r\n\r\n';
const RESPONSE_BYTES_MAX = 1_024;

/**
 * Requests the health URL of a proxy through the tunnel. On many clouds, a host cannot reach public addresses of its own network,
 * and a proxy without a tunnel cannot reach the replicas on other hosts. Port 80 never expects the PROXY protocol.
 */
export function probeProxy(gateway: string): Promise<ProxyProbe> {
  return new Promise((resolve) => {
    let response = '';
    const socket = connect(80, gateway, () => socket.write(REQUEST));
    // A response that arrived while this process was busy is read first.
    const timer = setTimeout(() => setImmediate(() => socket.destroy()), PROBE_EVERY_MS);
    socket.on('error', () => socket.destroy());
    socket.on('data', (chunk) => {
      response += chunk.toString('latin1');
      if (response.length > RESPONSE_BYTES_MAX) socket.destroy();
    });
    socket.on('close', () => {
      clearTimeout(timer);
      // The body tells the proxy from another program that has taken its port.
      if (/^HTTP\S+ 200 .*\r\n\r\nok\n$/s.test(response)) resolve('serving');
      else resolve(/^HTTP\S+ 503 .*\r\n\r\n(draining|shutting down)\n$/s.test(response) ? 'leaving' : 'down');
    });
  });
}
