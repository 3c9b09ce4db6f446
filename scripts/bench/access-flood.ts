import { randomBytes } from 'node:crypto';
import { request } from 'node:http';

/**
 * Part of `access.ts`, run inside a host. It sends failing sign-ins for the given number of milliseconds, and prints the count of
 * each status. Every attempt has its own user and loopback address, so that no rate limit spares the agent the password hash.
 */
const CONNECTIONS = 64;
const signal = AbortSignal.timeout(Number(process.argv[2]));
const counts: Record<string, number> = {};

const attempt = () =>
  new Promise<string>((resolve) => {
    const options = {
      method: 'POST',
      agent: false,
      localAddress: `127.1.${randomBytes(2).join('.')}`,
      headers: { 'content-type': 'application/json' },
      signal: AbortSignal.timeout(10_000),
    };
    request('http://127.0.0.1:7420/v1/sessions', options, (response) => resolve(String(response.resume().statusCode)))
      .on('error', () => resolve('error'))
      .end(JSON.stringify({ user: randomBytes(8).toString('hex'), password: 'not the right password' }));
  });

await Promise.all(
  Array.from({ length: CONNECTIONS }, async () => {
    while (!signal.aborted) {
      const status = await attempt();
      counts[status] = (counts[status] ?? 0) + 1;
    }
  }),
);
process.stdout.write(JSON.stringify(counts));
