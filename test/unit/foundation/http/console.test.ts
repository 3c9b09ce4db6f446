import { gunzipSync } from 'node:zlib';
import { afterEach, expect, it } from 'vitest';
import { createApi } from '../../../../agent/daemon/api.ts';
import type { Api } from '../../../../agent/foundation/http/typed.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { FakePlatform } from '../../../framework/platform-fake.ts';

const opened: Api[] = [];
afterEach(async () => {
  for (const app of opened.splice(0)) await app.close();
});

async function openConsole(
  files: Record<string, string> = { 'index.html': '<!doctype html>', 'assets/main-1a2b3c4d.js': 'let a;' },
) {
  const table = new Map(Object.entries(files).map(([name, text]) => [name, async () => Buffer.from(text)]));
  const app = await createApi({ platform: new FakePlatform(), log: silentLog, console: table });
  opened.push(app);
  return app;
}

/** The page is public, can run only its own scripts, and is not cached, so a new build takes effect immediately. */
it('serves the page without a token, under a strict policy, uncached', async () => {
  const app = await openConsole();
  const response = await app.inject({ url: '/' });
  expect(response.statusCode).toBe(200);
  expect(response.body).toBe('<!doctype html>');
  expect(response.headers).toMatchObject({
    'content-type': 'text/html; charset=utf-8',
    'cache-control': 'no-cache',
    'x-content-type-options': 'nosniff',
  });
  const policy = String(response.headers['content-security-policy']);
  for (const rule of ["default-src 'none'", "script-src 'self'", "connect-src 'self'", "frame-ancestors 'none'"]) {
    expect(policy).toContain(rule);
  }
  expect(policy).not.toMatch(/unsafe|\*|https?:/);
});

it('serves hashed files as immutable, with gzip if the client accepts it', async () => {
  const app = await openConsole();
  const response = await app.inject({ url: '/assets/main-1a2b3c4d.js', headers: { 'accept-encoding': 'br, gzip' } });
  expect(response.headers).toMatchObject({
    'content-encoding': 'gzip',
    'cache-control': 'public, max-age=31536000, immutable',
    'content-type': 'text/javascript; charset=utf-8',
  });
  expect(gunzipSync(response.rawPayload).toString()).toBe('let a;');
});

it.each(['/assets/../package.json', '/assets/%2e%2e/package.json', '/index.htm', '/v1/hosts'])(
  '%s is not a console file, so it requires a token',
  async (url) => {
    const app = await openConsole();
    expect((await app.inject({ url })).statusCode).toBe(401);
  },
);

it.each(['/assets/none.js', '/assets/..%2findex.html'])('%s is not found', async (url) => {
  expect((await (await openConsole()).inject({ url })).statusCode).toBe(404);
});

it('an agent that was built without the console says so', async () => {
  const app = await openConsole({});
  const response = await app.inject({ url: '/' });
  expect(response.statusCode).toBe(404);
  expect(response.json()).toMatchObject({ code: 'not-found', detail: expect.stringContaining('npm run build') });
});
