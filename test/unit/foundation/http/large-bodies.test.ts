import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { expect, it, onTestFinished } from 'vitest';
import { limits } from '../../../../protocol/limits.ts';
import { openApi } from '../../../framework/api-fixture.ts';
import { ADMIN_TOKEN } from '../../../framework/platform-fake.ts';

const LARGE = JSON.stringify({ unknown: 'x'.repeat(limits.apiSmallBodyBytes) });
const asUser = { path: '/v1/stacks/web/apps/shop/deployments', token: ADMIN_TOKEN, localAddress: '127.0.0.1' };
const asAnyone = { path: '/v1/sessions', token: '', localAddress: '127.0.0.1' };

it.each([
  { who: 'users', sender: asUser, other: asAnyone },
  { who: 'clients without a token', sender: asAnyone, other: asUser },
])('receives only so many large bodies of $who at a time', async ({ sender, other }) => {
  const { app } = await openApi();
  const { port } = new URL(await app.listen({ port: 0, host: '127.0.0.1' }));
  const begin = ({ path, token, localAddress }: typeof sender, more = {}) => {
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json', ...more };
    const sent = request({ host: '127.0.0.1', localAddress, port, path, method: 'POST', headers, agent: false }).on(
      'error',
      () => {},
    );
    onTestFinished(() => void sent.destroy());
    return sent;
  };
  const statusOf = async (from: typeof sender, body: string) => {
    const [response] = (await once(begin(from).end(body), 'response')) as [IncomingMessage];
    return response.resume().statusCode;
  };
  // A body that has arrived no longer counts.
  for (let sent = 0; sent <= limits.apiLargeBodies; sent++) expect(await statusOf(sender, LARGE)).toBe(400);
  // Nor does one that was refused before it arrived.
  for (let sent = 0; sent <= limits.apiLargeBodies; sent++) {
    const refused = begin(sender, { 'content-length': 2 ** 30 });
    refused.write('{');
    expect((await once(refused, 'response'))[0].statusCode).toBe(413);
  }

  const unfinished = Array.from({ length: limits.apiLargeBodies }, () => begin(sender));
  for (const each of unfinished) each.write('{');
  await expect.poll(() => statusOf(sender, LARGE)).toBe(429);
  expect(await statusOf(sender, '[]')).toBe(400);
  expect(await statusOf(other, LARGE)).toBe(400);
  if (sender === asAnyone) expect(await statusOf({ ...sender, localAddress: '127.0.0.2' }, LARGE)).toBe(400);

  for (const each of unfinished) each.destroy();
  await expect.poll(() => statusOf(sender, LARGE)).toBe(400);
});
