import { once } from 'node:events';
import { get } from 'node:http';
import type { RealHost } from '../../../../test/framework/real-host.ts';

const EVERY_MS = 700;
const PATIENCE_MS = 10_000;

/** Requests a stack's page through a host's ingress, and returns whether it arrived. */
export async function visit(host: RealHost, stack: string): Promise<boolean> {
  try {
    const [socketPath, signal] = [await host.tunnel(80), AbortSignal.timeout(PATIENCE_MS)];
    const request = get({ socketPath, signal, path: '/cgi-bin/page', headers: { host: `${stack}.test` } });
    const [response] = await once(
      request.on('error', () => {}),
      'response',
    );
    return response.resume().statusCode === 200;
  } catch {
    return false;
  }
}

/** Visits a stack at a steady rate, through each host in turn. */
export function startVisitors(hosts: readonly RealHost[], stack: string) {
  const results: boolean[] = [];
  let turn = 0;
  const timer = setInterval(async () => {
    const host = hosts[turn++ % hosts.length];
    if (host !== undefined) results.push(await visit(host, stack));
  }, EVERY_MS);
  return {
    /** Returns the share of the last 12 visits that failed. */
    failedPercent: () => Math.round((100 * results.slice(-12).filter((isServed) => !isServed).length) / 12),
    [Symbol.dispose]: () => clearInterval(timer),
  };
}
