import { expect, it } from 'vitest';
import { openApi } from '../../../framework/api-fixture.ts';

it('shows members only their own teams, and lets them set nothing', async () => {
  const { ask, platform } = await openApi();
  platform.authenticate = async () => ({ id: 'ann', role: 'member', teams: [{ team: 'red', role: 'admin' }] });
  expect((await ask({ url: '/v1/quotas' })).json().items).toMatchObject([{ team: 'red' }]);
  expect((await ask({ url: '/v1/usage-report?by=team' })).json().rows).toMatchObject([{ team: 'red', cost: 1 }]);
  expect((await ask({ url: '/v1/shared-limits' })).json().limits).toMatchObject([
    { holders: [{ name: 'red' }, { name: 'ann' }] },
  ]);
  const csv = await ask({ url: '/v1/usage-report?format=csv' });
  expect(csv.body.split('\r\n').slice(1)).toEqual(['2027-01-01,red,shop,web,1,2,0,1,EUR,,,', '']);
  for (const url of ['/v1/quotas?team=blue', '/v1/usage-report?team=blue', '/v1/usage-report?format=csv&team=blue'])
    expect((await ask({ url })).statusCode).toBe(404);
  for (const url of ['/v1/teams/red/quota', '/v1/settings/prices'])
    expect((await ask({ method: 'PUT', url, payload: {} })).statusCode).toBe(403);
});
