import { describe, expect, it } from 'vitest';
import { ShoalError } from '../../../../../protocol/errors.ts';
import type { HostId } from '../../../../../protocol/ids.ts';
import { verbatim } from '../../../../../protocol/messages/message.ts';
import type { Host } from '../../../../../protocol/schemas/foundation/host.ts';
import { deploy, openApi } from '../../../../framework/api-fixture.ts';
import { hostA, hostB, hostC } from '../../../../framework/model-world.ts';
import { digestOf, factsOf } from '../fixtures.ts';

const hostOf = (id: HostId, name: string, status: Host['status'], zone: string) =>
  ({ id, name, status, labels: { zone } }) as Partial<Host> as Host;

/** h1 and h2 are in zone a, and h2 is suspect. h3 is in zone b and dead. The mesh has `team/app:v1`. */
async function openWithHosts() {
  const api = await openApi();
  const { platform } = api;
  platform.allHosts.push(
    hostOf(hostA, 'h1', 'alive', 'a'),
    hostOf(hostB, 'h2', 'suspect', 'a'),
    hostOf(hostC, 'h3', 'dead', 'b'),
  );
  for (const zone of ['a', 'b']) {
    const selector = [{ label: 'zone', op: '==' as const, values: [zone] }];
    platform.world.do({ kind: 'cluster.put', cluster: `zone-${zone}`, selector });
  }
  platform.world.do({ kind: 'image.push', repository: 'team/app', tag: 'v1', manifest: factsOf(1) });
  platform.images.known.set('team/app:v1', { repository: 'team/app', digest: digestOf(1) });
  const post = (work: string, payload: object, headers = {}) =>
    api.ask({ method: 'POST', url: `/v1/images/${work}`, payload, headers });
  return { ...api, post };
}

const onHosts = (...ids: HostId[]) => ({ input: { hosts: ids.map((hostId) => ({ hostId })) } });

describe('image operations', () => {
  it('a preheat resolves the image and starts an operation on the hosts that are up', async () => {
    const { post, ask, platform } = await openWithHosts();
    const response = await post('preheat', { image: 'team/app:v1' });
    expect(response.statusCode).toBe(202);
    const { id } = response.json();
    expect(response.headers.location).toBe(`/v1/operations/${id}`);
    expect(response.json()).toMatchObject({
      kind: 'preheat',
      subject: { type: 'image', name: 'team/app:v1' },
      input: { repository: 'team/app', digest: digestOf(1) },
    });
    expect(response.json()).toMatchObject(onHosts(hostA, hostB));
    expect(platform.commands[0]?.command).toMatchObject({ kind: 'image.preheat', hosts: [hostA, hostB] });
    expect((await ask({ url: String(response.headers.location) })).json()).toMatchObject({ id });
  });

  it('hosts can be selected by name, id or cluster, and duplicates are removed', async () => {
    const { post } = await openWithHosts();
    const image = 'team/app:v1';
    expect((await post('preheat', { image, hosts: ['h2', hostB] })).json()).toMatchObject(onHosts(hostB));
    expect((await post('preheat', { image, cluster: 'zone-a' })).json()).toMatchObject(onHosts(hostA, hostB));
    expect((await post('preheat', { image, cluster: 'default' })).json()).toMatchObject(onHosts(hostA, hostB));
  });

  it('verify and collect also start operations', async () => {
    const { post, ask } = await openWithHosts();
    expect((await post('verify', { hosts: ['h1'] })).json()).toMatchObject({ kind: 'verify', ...onHosts(hostA) });
    const collected = await post('collect', { graceMs: 0 });
    expect(collected.json()).toMatchObject({ kind: 'collect', input: { graceMs: 0 } });
    expect(collected.json()).toMatchObject(onHosts(hostA, hostB));
    const listed = await ask({ url: '/v1/operations?kind=collect' });
    expect(listed.json().items).toMatchObject([{ id: collected.json().id }]);
    const cancelled = await ask({ method: 'POST', url: `/v1/operations/${collected.json().id}/cancel` });
    expect(cancelled.json()).toMatchObject({ cancelRequested: true });
  });

  const rows: [name: string, work: string, payload: object, status: number, code: string, pointer: string][] = [
    ['hosts and a cluster', 'preheat', { hosts: ['h1'], cluster: 'zone-a' }, 400, 'invalid-request', '/cluster'],
    ['no image', 'preheat', { image: undefined }, 400, 'invalid-request', '/image'],
    ['a local Docker image', 'preheat', { image: 'built-here' }, 422, 'image-not-found', '/image'],
    ['an unknown host', 'preheat', { hosts: ['h1', 'h9'] }, 404, 'not-found', '/hosts/1'],
    ['a dead host', 'preheat', { hosts: ['h1', 'h3'] }, 409, 'conflict', '/hosts'],
    ['no hosts', 'preheat', { hosts: [] }, 400, 'invalid-request', '/hosts'],
    ['an unknown cluster', 'preheat', { cluster: 'none' }, 404, 'not-found', '/cluster'],
    ['a cluster of dead hosts', 'preheat', { cluster: 'zone-b' }, 409, 'conflict', '/cluster'],
    ['a cluster to verify', 'verify', { cluster: 'zone-a' }, 400, 'invalid-request', '/cluster'],
    ['a dead host to verify', 'verify', { hosts: [hostC] }, 409, 'conflict', '/hosts'],
    ['a negative grace period', 'collect', { graceMs: -1 }, 400, 'invalid-request', '/graceMs'],
  ];
  it.each(rows)('%s is refused', async (_name, work, payload, status, code, pointer) => {
    const { post, platform } = await openWithHosts();
    const image = work === 'preheat' ? { image: 'team/app:v1' } : {};
    const response = await post(work, { ...image, ...payload });
    expect(response.json()).toMatchObject({ status, code, errors: [{ pointer }] });
    expect(platform.commands).toEqual([]);
  });

  it('the error names the dead hosts', async () => {
    const { post } = await openWithHosts();
    expect((await post('verify', { hosts: ['h3'] })).json().detail).toContain('h3 (dead)');
  });
});

describe('the resolved image', () => {
  it('is stored with a deploy and a version, except for a local Docker image', async () => {
    const { ask, platform } = await openApi();
    await deploy(ask);
    expect(platform.commands.at(-1)?.command).not.toHaveProperty('resolvedImage');
    platform.images.known.set('nginx:1', { repository: 'docker.io/library/nginx', digest: digestOf(1) });
    const resolvedImage = `docker.io/library/nginx@${digestOf(1)}`;
    await deploy(ask);
    expect(platform.commands.at(-1)?.command).toMatchObject({ kind: 'app.deploy', resolvedImage });
    const url = '/v1/stacks/web/apps/shop/versions';
    const made = await ask({ method: 'POST', url, payload: { spec: { image: 'nginx:1' } } });
    expect(made.json()).toMatchObject({ resolvedImage });
  });

  it('is not looked up again when an earlier version is deployed', async () => {
    const { ask, platform } = await openApi();
    await deploy(ask);
    platform.images.resolve = () => Promise.reject(new Error('the image must not be resolved'));
    const url = '/v1/stacks/web/apps/shop/deployments';
    expect((await ask({ method: 'POST', url, payload: { replicas: 3, version: 1 } })).statusCode).toBe(202);
  });

  it.each([
    ['image-not-found', 422],
    ['upstream-denied', 403],
    ['upstream-unavailable', 503],
  ] as const)('a refusal %s is a problem of the image, and nothing is changed', async (code, status) => {
    const { ask, post, platform } = await openWithHosts();
    platform.images.known.set('nginx:1', new ShoalError(code, verbatim('because')));
    const problem = { status, code, detail: 'because', errors: [{ pointer: '/spec/image' }] };
    expect((await deploy(ask)).json()).toMatchObject(problem);
    expect((await post('preheat', { image: 'nginx:1' })).json()).toMatchObject({
      code,
      errors: [{ pointer: '/image' }],
    });
    expect(platform.commands).toEqual([]);
  });

  it('may differ when a request is retried, because retries are matched by the request as it was sent', async () => {
    const { post, platform } = await openWithHosts();
    const key = { 'idempotency-key': 'k1' };
    const first = await post('preheat', { image: 'team/app:v1' }, key);
    platform.images.known.set('team/app:v1', { repository: 'team/app', digest: digestOf(2) });
    const again = await post('preheat', { image: 'team/app:v1' }, key);
    expect(again.json()).toEqual(first.json());
    const [a, b] = platform.commands.map(({ context }) => context.originalRequest);
    expect(a).toEqual({ url: '/v1/images/preheat', body: { image: 'team/app:v1' } });
    expect(b).toEqual(a);
  });
});
