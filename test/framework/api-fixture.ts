import type { InjectOptions } from 'fastify';
import { afterEach } from 'vitest';
import { createApi } from '../../agent/daemon/api.ts';
import { silentLog } from '../../agent/foundation/lib/log.ts';
import { ADMIN_TOKEN, FakePlatform } from './platform-fake.ts';

const opened: { close(): Promise<unknown> }[] = [];
afterEach(async () => {
  for (const app of opened.splice(0)) await app.close();
});

/** Creates an API server on a fake platform, and closes it after the test. `ask` sends a request with the admin token. */
export async function openApi() {
  const platform = new FakePlatform();
  const app = await createApi({ platform, log: silentLog });
  opened.push(app);
  const ask = (options: InjectOptions) =>
    app.inject({ ...options, headers: { authorization: `Bearer ${ADMIN_TOKEN}`, ...options.headers } });
  return { app, platform, ask };
}

export type Ask = Awaited<ReturnType<typeof openApi>>['ask'];

/** Deploys `web/shop`, which creates the app if needed. */
export const deploy = (ask: Ask, replicas = 2, headers: Record<string, string> = {}) =>
  ask({
    method: 'POST',
    url: '/v1/stacks/web/apps/shop/deployments',
    headers,
    payload: { replicas, spec: { image: 'nginx:1' } },
  });
