import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { waitFor } from '../../framework/wait.ts';
import { SHOP, type Site } from './site.ts';

export const ADMIN_PASSWORD = 'only for ann 7';
const PATIENCE_MS = 400_000;
const RETRY_MS = 2_000;
const ORDER_INTERVAL_MS = 500;

/** Waits until `check` passes. It polls slowly, because each check starts a program. */
export function eventually<T>(what: string, check: () => Promise<T>): Promise<T> {
  const attempt = () =>
    check().then(
      (value) => ({ value }),
      async (error: unknown) => Promise.reject(await delay(RETRY_MS, error)),
    );
  return waitFor(what, attempt, PATIENCE_MS).then(({ value }) => value);
}

/** Returns the JSON of a page. A path alone is one of the shop. @throws AssertionError unless the status is 200 */
export async function page<T = unknown>(site: Site, url: string, ...flags: string[]): Promise<T> {
  const { status, body } = await site.visit(new URL(url, `https://${SHOP}`).href, ...flags);
  assert.equal(status, 200, `${url}: ${status} ${body}`);
  return JSON.parse(body);
}

export const order = (site: Site, url = '/orders', ...flags: string[]) => page<string>(site, url, '-d', '', ...flags);

export async function assertAdminIsProtected(site: Site): Promise<void> {
  for (const flags of [[], ['--user', 'ann:a guess']])
    assert.equal((await site.visit(`https://${SHOP}/admin`, ...flags)).status, 401);
  assert.equal(await page(site, '/admin', '--user', `ann:${ADMIN_PASSWORD}`), 'the admin page');
}

/** Signs in to a preview with the requests of the console's sign-in page, and returns the flags that send its cookie. */
export async function signIn(site: Site, origin: string): Promise<string[]> {
  const file = site.fileOf('cookies');
  const cookies = ['--cookie', file, '--cookie-jar', file];
  const { location } = await site.visit(origin, '-H', 'Accept: text/html', ...cookies);
  const [, api, stack, app, route, query] =
    /^(.*)\/#\/route-sign-in\/(.+)\/(.+)\/(.+)\?(.*)/.exec(location) ?? assert.fail(`not a sign-in page: ${location}`);
  const token = (await site.inspect('cat /var/lib/shoal/admin.token')).trim();
  const body = JSON.stringify(Object.fromEntries(new URLSearchParams(query)));
  const path = `${api}/v1/stacks/${stack}/apps/${app}/routes/${route}/sign-in`;
  const { url } = await page<{ url: string }>(site, path, '--insecure', '--oauth2-bearer', token, '--json', body);
  await site.visit(url, ...cookies);
  return cookies;
}

/** Places an order twice a second, without waiting for the one before. A failed order has no id, and is printed. */
export function keepOrdering(site: Site) {
  const orders: { readonly sentAtMs: number; readonly endedAtMs: number; readonly id: string | undefined }[] = [];
  const pending = new Set<Promise<unknown>>();
  const timer = setInterval(() => {
    const sentAtMs = Date.now();
    const sent: Promise<unknown> = order(site)
      .catch((error: unknown) => void console.log(new Date(sentAtMs), String(error).replace(/\s+/g, ' ').slice(-160)))
      .then((id) => pending.delete(sent) && orders.push({ sentAtMs, endedAtMs: Date.now(), id }));
    pending.add(sent);
  }, ORDER_INTERVAL_MS);
  const stop = async () => {
    clearInterval(timer);
    await Promise.all(pending);
  };
  return { orders, stop, [Symbol.asyncDispose]: stop };
}
