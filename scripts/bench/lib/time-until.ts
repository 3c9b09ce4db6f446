import { once } from 'node:events';
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { RealHost } from '../../../test/framework/real-host.ts';

/** Polls at a fixed rate, and returns the milliseconds from `startMs` until the condition held. */
export async function timeUntil(startMs: number, condition: () => Promise<unknown>): Promise<number> {
  while (!(await condition())) {
    if (performance.now() - startMs > 120_000) throw new Error(`timed out waiting for ${condition}`);
    await delay(50);
  }
  return performance.now() - startMs;
}

/** Requests a page from a port of a host, which by default is that of its ingress. Returns undefined unless the status is 200. */
export async function pageOf(host: RealHost, name: string, path: string, port = 80): Promise<string | undefined> {
  const request = get({ socketPath: await host.tunnel(port), path, headers: { host: name } });
  return once(request, 'response')
    .then(async ([response]) => {
      const page = await text(response);
      return response.statusCode === 200 ? page : undefined;
    })
    .catch(() => undefined);
}
