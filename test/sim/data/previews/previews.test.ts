import { describe, expect, it } from 'vitest';
import { ForgeError } from '../../../../agent/data/previews/forges/forges.ts';
import { previewRecords } from '../../../../agent/data/previews/records.ts';
import { copyRecords } from '../../../../agent/storage/volumes/records.ts';
import { labelKeys } from '../../../../agent/workloads/runtime/labels.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { webhookChannel } from '../../../framework/put-command.ts';
import { deployed, deployOf, seeds } from '../../framework/agent-scenario.ts';
import { composeOf, withPreviews } from './preview-scenario.ts';

describe('a pull request', () => {
  it.each([{ team: 'red' }, {}])('gets a copy that follows its pushes, and that leaves nothing behind: %j', (options) =>
    withPreviews(options, async ({ mesh, push, edit, shows, previews, configure, envOf, leftovers, removed }) => {
      await configure({ variables: { MODE: 'test' } });
      expect(await shows(push(7), 'succeeded')).toMatchObject({ url: 'https://shop-pr-7.apps.test' });
      expect(envOf('shop-pr-7')).toMatchObject({ MODE: 'test', SHOAL_PULL_REQUEST: '7' });
      expect(mesh.host(1).platform.gitStacks.get('shop-pr-7').push).toMatchObject({ number: 1, notices: [] });
      await shows(push(7, { 'compose.yaml': composeOf('x-shoal: { releaseCommand: sleep 1 }') }), 'succeeded');
      expect(mesh.host(1).platform.runs({ stack: 'shop-pr-7' })).toMatchObject([{ state: 'succeeded' }]);
      await configure({ variables: { MODE: null } });
      await mesh.until('the default', () => envOf('shop-pr-7')?.MODE === 'default');
      await deployed(mesh, 1, {
        ...deployOf('debug', 1, { volumes: [{ name: 'notes', target: '/n' }] }),
        stack: 'shop-pr-7',
      });
      expect(leftovers()).toEqual(
        expect.arrayContaining(['volumes/shop-pr-7/data', expect.stringMatching(/^manifests/)]),
      );
      edit(7, { isOpen: false });
      await removed();
      edit(7, { isOpen: true });
      await mesh.until('the reopened preview', () => previews().items[0]?.state === 'running');
      expect(previews().items).toMatchObject([{ stack: 'shop-pr-7' }]);
      edit(7, { branch: 'other' });
      await removed();
    }),
  );

  it("runs its parent's unchanged images, and never gives its own to the parent", () =>
    withPreviews({}, async ({ repository, push, shows, specOf }) => {
      await shows(push(7, { 'web/page': null, README: 'text' }), 'succeeded');
      expect(specOf('shop-pr-7')?.image).toMatch(/^shop\/web@/);
      await shows(push(7, { 'web/page': 'new' }), 'succeeded');
      expect(specOf('shop-pr-7')?.image).toMatch(/^shop-pr-7\/web@/);
      await shows(repository.commit({ 'web/page': 'new' }), 'succeeded');
      expect(specOf('shop')?.image).toMatch(/^shop\/web@/);
    }));

  it('is removed if it is closed during its build', () =>
    withPreviews({}, async ({ mesh, push, edit, shows, removed }) => {
      mesh.buildSteps = ({ signal }) =>
        new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)));
      const commit = push(1);
      await shows(commit, 'running');
      edit(1, { isOpen: false });
      await removed();
      await shows(commit, 'cancelled');
    }));

  it('notifies nobody if it fails', () =>
    withPreviews({}, async ({ mesh, repository, push, edit, shows, removed }) => {
      const bodies: string[] = [];
      mesh.postWebhook = async (_url, body) => void bodies.push(body);
      await mesh.run(1, webhookChannel(mesh.host(1).platform, 'https://hooks.test'));
      await shows(push(1, { 'compose.yaml': '[' }), 'failed');
      edit(1, { isOpen: false });
      await removed();
      repository.commit({ 'compose.yaml': '[' });
      await mesh.until("production's failure", () => bodies.length > 0);
      expect(bodies.join()).not.toContain('shop-pr-1');
    }));

  it.each(seeds(3))('keeps its data through a partition in which the minority changes a setting (seed %i)', (seed) =>
    withPreviews({ hosts: 3, seed }, async ({ mesh, push, shows, configure, leftovers }) => {
      const copies = () => leftovers(/^volumecopies.shop-pr-/);
      mesh.partition([1], [2, 3]);
      await mesh.advance(40_000);
      await shows(push(1), 'succeeded');
      const before = mesh.host(2).services.catalog.keys(copyRecords.prefix('shop-pr-1'));
      await configure({ maxPreviews: 2 });
      mesh.heal();
      await mesh.advance(40_000);
      await shows(push(1), 'succeeded');
      expect(copies()).toEqual(before);
    }),
  );

  it('keeps its preview while the forge fails or does not list it, and respects a rate limit', () =>
    withPreviews({}, async ({ mesh, push, shows, previews }) => {
      await shows(push(1), 'succeeded');
      mesh.forges.failure = new ForgeError('rate-limited', msg('forges.rate-limited', { host: 'git.test' }), 40_000);
      await mesh.until('the problem', () => previews().problem !== undefined);
      const { requests } = mesh.forges;
      await mesh.run(1, { kind: 'previews.refresh', stack: 'shop' });
      await mesh.advance(30_000);
      expect([mesh.forges.requests, previews().items[0]?.state]).toEqual([requests, 'running']);
      mesh.forges.failure = undefined;
      mesh.forges.listedMax = 0;
      await shows(push(1), 'succeeded');
    }));

  it('waits for room, and returns after a removal or an expiry only with a push', () =>
    withPreviews({}, async ({ mesh, push, shows, configure, previews, removed }) => {
      await configure({ maxPreviews: 1 });
      const [first, second] = [push(1), push(2)];
      expect((await shows(second, 'waiting')).description).toContain('limit of 1 preview');
      await shows(first, 'succeeded');
      await mesh.run(1, { kind: 'stack.delete', stack: 'shop-pr-1' });
      await shows(second, 'succeeded');
      await configure({ ttlMs: 20_000 });
      await removed();
      await mesh.advance(15_000);
      expect(previews().items).toMatchObject([{ state: 'removed' }, { state: 'removed' }]);
      await shows(push(1), 'succeeded');
    }));

  it('from a fork is built only at an approved commit, and crowds nobody out', () =>
    withPreviews({ team: 'red' }, async ({ mesh, push, shows, configure }) => {
      const approve = (number: number, commit: string) =>
        mesh.run(1, { kind: 'preview.approve', stack: 'shop', number, commit });
      await configure({ maxPreviews: 2 });
      const [reviewed, own] = [push(1, {}, true), push(2)];
      for (let number = 3; number < 150; number++) push(number, {}, true);
      await shows(own, 'succeeded');
      await approve(3, reviewed);
      await approve(1, reviewed);
      await shows(reviewed, 'succeeded');
      const later = push(1, {}, true);
      expect((await shows(later, 'waiting')).description).toContain(`approve shop 1 --commit ${later}`);
      await expect(approve(1, reviewed)).rejects.toThrow(later);
      await configure({ variables: { MODE: 'again' } });
      await mesh.advance(10_000);
      const built = mesh
        .host(1)
        .platform.builds.list()
        .filter(({ stack }) => stack !== 'shop');
      expect(built.map(({ stack, result }) => `${stack} ${result?.commit}`).sort()).toEqual([
        `shop-pr-1 ${reviewed}`,
        `shop-pr-2 ${own}`,
      ]);
    }));

  it.each(seeds(3))(
    'gets one preview although the steward dies, until previews or the parent are gone (seed %i)',
    (seed) =>
      withPreviews({ hosts: 3, seed }, async ({ mesh, push, shows, configure, leftovers, removed }) => {
        const steward = mesh.stewardOf(previewRecords.key('shop'));
        const commit = push(1);
        await mesh.until('the stack', () => leftovers().includes('stacks/shop-pr-1'));
        mesh.kill(steward);
        await shows(commit, 'succeeded');
        await mesh.restart(steward);
        await mesh.advance(5_000);
        expect(leftovers().filter((key) => key.startsWith('stacks/'))).toEqual(['stacks/shop-pr-1']);
        await configure({ isEnabled: false });
        await removed();
        await configure({ isEnabled: true });
        await shows(push(1), 'succeeded');
        await mesh.run(1, { kind: 'stack.delete', stack: 'shop' });
        await removed();
        expect(leftovers(/^(previews|pullrequests|forge)/)).toEqual([]);
      }),
  );
});

describe('a push to the branch', () => {
  it("cannot mount the forge's token", () =>
    withPreviews({}, async ({ mesh, repository, shows, setSecret }) => {
      await setSecret('api-token');
      await mesh.run(1, { kind: 'stack-forge.set', stack: 'shop', tokenSecret: 'api-token' });
      const file = `${composeOf('secrets: [api-token]')}secrets: { api-token: { external: true } }`;
      expect((await shows(repository.commit({ 'compose.yaml': file }), 'failed')).description).toContain('api-token');
    }));

  it('has a status that says why it failed, which outlasts an outage and has no output', () =>
    withPreviews({}, async ({ mesh, repository, shows }) => {
      const forge = () => mesh.host(1).platform.previews.get('shop').forge;
      mesh.forges.failure = new ForgeError(
        'git-unavailable',
        msg('forges.unavailable', { host: 'git.test', reason: '' }),
      );
      const invalid = repository.commit({ 'compose.yaml': composeOf('colour: red') });
      await mesh.until('the problem', () => forge().problem !== undefined);
      mesh.forges.failure = undefined;
      expect(await shows(invalid, 'failed')).toMatchObject({
        context: 'shoal/shop',
        description: expect.stringMatching(/^compose.yaml:\d.*colour/),
      });
      mesh.buildSteps = () => Promise.reject(new Error('the password is hunter2'));
      const broken = repository.commit({ 'compose.yaml': composeOf(), 'web/page': 'broken' });
      expect((await shows(broken, 'failed')).description).toBe('The build of web failed. See: shoal stack show shop');
      expect(forge()).toEqual({});
    }));
});

it('counts the warnings of a push in its status', () =>
  withPreviews({}, async (shop) => {
    const commit = shop.repository.commit({ 'compose.yaml': composeOf('working_dir: "/app/$UNSET"') });
    expect(await shop.shows(commit, 'succeeded')).toMatchObject({
      // The other one says that web stops first, because of its volume.
      description: 'The deploy has succeeded with 2 warnings. See: shoal stack show shop',
    });
  }));

it('reports a crash after a push to the forge and in one alert, and warns of the release command that has run', () =>
  withPreviews({}, async ({ mesh, repository, shows }) => {
    const bodies: string[] = [];
    mesh.postWebhook = async (_url, body) => void bodies.push(body);
    await mesh.run(1, webhookChannel(mesh.host(1).platform, 'https://hooks.test'));
    const compose = composeOf('x-shoal: { releaseCommand: "true" }');
    const commit = repository.commit({ 'compose.yaml': compose, 'web/page': 'new' });
    await shows(commit, 'succeeded');
    for (const { engine } of mesh.hosts)
      for (const { engineId, labels, state } of engine.containers)
        if (state === 'running' && labels[labelKeys.app] === 'web') engine.exit(engineId, 137, { isOomKilled: true });
    await shows(commit, 'failed');
    await mesh.advance(60_000);
    expect(bodies).toEqual([expect.stringMatching(/Deploy 2 of stack shop failed.*rolled back.*out of memory/)]);
    const { cause, notices = [] } = mesh.host(1).platform.stacks.get('shop')?.item.deploy ?? {};
    expect([cause, notices[0]?.detail]).toEqual(['automatic-rollback', expect.stringContaining('release command')]);
  }));

it('removes previews in the bin, and brings them back with an undelete', () =>
  withPreviews({ team: 'red' }, async ({ mesh, push, shows, envOf }) => {
    await shows(push(7), 'succeeded');
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', toBin: true });
    await mesh.until('its removal', () => envOf('shop-pr-7') === undefined);
    await deployed(mesh, 1, { kind: 'stack.undelete', stack: 'shop' });
    await mesh.until('the preview', () => envOf('shop-pr-7') !== undefined, 180_000);
  }));
