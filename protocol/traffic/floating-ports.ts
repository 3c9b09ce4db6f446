import type { FloatingPort } from '../schemas/traffic/floating.ts';
import { parseRoute } from './route-syntax.ts';

/** Parses a port of a floating address: `5432`, `80:8080`, `tcp/80:8080` or `udp/53`. */
export function parseFloatingPort(text: string): FloatingPort | undefined {
  const parsed = parseRoute(text);
  if (!parsed.ok || parsed.route.host !== undefined) return undefined;
  const { protocol, targetPort, port = targetPort } = parsed.route;
  return { protocol: protocol === 'udp' ? 'udp' : 'tcp', port, targetPort };
}
