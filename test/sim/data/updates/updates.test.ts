import { expect, it } from 'vitest';
import { shortDigestOf } from '../../../../protocol/data/update-window.ts';
import { commandOf } from '../../../../protocol/health/actions.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';
import { upstreams } from '../../../../protocol/schemas/images/upstream.ts';
import { putCommand, webhookChannel } from '../../../framework/put-command.ts';
import { deployed } from '../../framework/agent-scenario.ts';
import { DAY_MS, passDays } from '../../framework/passing-time.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
import { restoresOf } from '../backups/restore/scenario.ts';
import { Databases } from '../databases/scenario.ts';
import { filesOf } from '../forks/fork-scenario.ts';
import { CHECKED, IMAGE, type Shop, TAG_CACHE_MS, WEB, withShop } from './shop-scenario.ts';
import { CHECK, DOCKER_HUB_URL, type Flaw, finishUpdates, passDaysWithUpdates } from './update-scenario.ts';

const evidenceOf = (shop: Shop) => shop.problems().map(({ evidence }) => evidence && formatMessage(evidence));

it('deploys each good version, keeps each bad one out, and sends one message for each of those', () =>
  withShop({ services: { web: `${WEB}, pull_policy: daily, ${CHECKED}` }, team: 'red' }, async (shop) => {
    const { mesh, hub } = shop;
    const messages: string[] = [];
    mesh.postWebhook = async (_url, body) =>
      void messages.push(...JSON.parse(body).incidents.map(({ kind }: { kind: string }) => kind));
    await mesh.run(1, webhookChannel(shop.platform(), 'https://hooks.test/'));
    const versions: [string, Flaw?, RegExp?][] = [
      ['v2'],
      ['v3', 'crashes', /panic: no config/],
      ['v4', 'breaks-on-data', /cannot read the orders/],
      ['v5', 'crashes-later', /panic: out of handles/],
      ['v6', 'fails-check', /check command of web failed with exit code 1: false 0 of 3 orders/],
      ['v7'],
    ];
    for (const [name, flaw, reason] of versions) {
      shop.publish(name, flaw);
      await passDaysWithUpdates(mesh, 8, 2, 5_000);
      expect([name, evidenceOf(shop)]).toEqual([name, reason ? [expect.stringMatching(reason)] : []]);
      expect(evidenceOf(shop).join()).not.toContain('-trial-');
    }
    expect([hub.everRan('shop/web'), hub.running('shop/web')]).toEqual([['v1', 'v2', 'v7'], ['v7']]);
    expect([shop.causes(), filesOf(mesh, 'shop/web').get('orders')]).toEqual([['user', 'update', 'update'], '3']);
    const backups = shop.platform().backups.list({ stack: 'shop' }, { actor: context.actor, mayRead: () => true });
    expect(backups.filter(({ cause }) => cause === 'update')).toHaveLength(2);
    expect([messages, shop.leftovers()]).toEqual([Array(4).fill('update.failed'), []]);
  }));

it('only shows a new digest without an opt-in, with one request a day', () =>
  withShop({ services: { web: `${WEB}, pull_policy: always`, worker: `image: "${IMAGE}"` } }, async (shop) => {
    const { mesh } = shop;
    const newDigest = shop.publish('v2');
    mesh.upstream.requests.length = 0;
    await passDays(mesh, 5, 1.01, 5_000);
    expect(shop.status()).toMatchObject({ isEnabled: false, images: Array(2).fill({ state: 'available', newDigest }) });
    expect(mesh.upstream.requests.filter(({ kind }) => kind === 'resolve').length).toBeLessThanOrEqual(5);
    expect([shop.hub.everRan('shop/web'), shop.problems()]).toEqual([['v1'], []]);
    await shop.set({ isEnabled: true, minAgeMs: 30 * DAY_MS });
    expect(shop.status().notices.map(({ detail }) => detail)).toEqual([
      expect.stringMatching(/proves only that these apps start: web, worker/),
      expect.stringMatching(/without a trial, because they have pull_policy: always: web/),
    ]);
  }));

it('waits for the minimum age of the digest that the tag names now, and for the window', () =>
  withShop({}, async (shop) => {
    const { mesh, hub } = shop;
    await shop.set({ isEnabled: true, window: 'sun 02:00-03:00', timeZone: 'Asia/Tokyo' });
    shop.publish('withdrawn');
    await passDaysWithUpdates(mesh, 2, 1, 5_000);
    shop.publish('v2');
    await passDaysWithUpdates(mesh, 2, 1, 5_000);
    const { firstSeenAt = '', why } = shop.status().images[0] ?? {};
    expect([why?.detail, hub.everRan('shop/web')]).toEqual([expect.stringContaining('minimum age'), ['v1']]);
    await passDaysWithUpdates(mesh, 11, 3, 5_000);
    const deployedAt = new Date(shop.platform().stacks.get('shop')?.item.deploy?.createdAt ?? '');
    expect([hub.everRan('shop/web'), deployedAt.getUTCDay(), deployedAt.getUTCHours()]).toEqual([['v1', 'v2'], 6, 17]);
    expect(deployedAt.getTime() - Date.parse(firstSeenAt)).toBeGreaterThan(3 * DAY_MS);
  }));

it('deploys in the next window, without another trial, if a trial has outlasted its window', () =>
  withShop({}, async (shop) => {
    const { mesh, hub } = shop;
    shop.publish('v2');
    await shop.set({ isEnabled: true, minAgeMs: 0, window: '12:00-12:01', healthyForMs: 35_000 });
    await mesh.advance(5_000);
    await passDaysWithUpdates(mesh, 1, 1, 5_000);
    expect([hub.running('shop/web'), shop.problems()]).toEqual([['v1'], []]);
    await passDaysWithUpdates(mesh, 1, 1, 5_000);
    const updates = shop
      .platform()
      .operations({ stack: 'shop' })
      .filter(({ kind }) => kind === 'update');
    const trials = updates.filter(({ id }) =>
      shop
        .platform()
        .operation(id)
        ?.steps.some(({ name, state }) => name === 'start-trial' && state === 'done'),
    );
    expect([hub.running('shop/web'), updates.length, trials.length]).toEqual([['v2'], 2, 1]);
  }));

it('retries a skipped digest or deploys it anyway on request, and then undoes no rollback', () =>
  withShop({ services: { web: `${WEB}, ${CHECKED}` } }, async (shop) => {
    const { mesh, hub } = shop;
    const digest = shortDigestOf(shop.publish('v2', 'fails-check'));
    await shop.set({ isEnabled: true, minAgeMs: 0 });
    await passDaysWithUpdates(mesh, 2, 1, 5_000);
    const [problem] = shop.problems();
    expect(problem && commandOf(problem.next)).toBe(`shoal stack updates run shop --digest ${digest}`);
    expect(await shop.update({ digest })).toMatch(/check command/);
    expect(shop.problems().map(({ id }) => id)).toEqual([problem?.id]);
    expect(await shop.update({ digest: '00000000' })).toMatch(/No image of stack shop matches/);
    expect(await shop.update({ digest, action: 'force' })).toBeUndefined();
    expect([hub.running('shop/web'), shop.problems()]).toEqual([['v2'], []]);

    shop.publish('v2');
    await shop.stack.rollBack();
    await passDaysWithUpdates(mesh, 3, 1, 5_000);
    expect(await shop.update()).toMatch(/has had this digest before/);
    expect([hub.running('shop/web'), shop.states(), shop.problems()]).toEqual([['v1'], { web: 'skipped' }, []]);
    shop.publish('v3');
    await passDaysWithUpdates(mesh, 2, 1, 5_000);
    expect(hub.running('shop/web')).toEqual(['v3']);
  }));

it('changes only digests, runs release commands, and is not undone by the next deploy', () => {
  const services = {
    web: `${WEB}, x-shoal: { releaseCommand: "echo migrated", routes: ["shop.test:80"] }`,
    worker: `image: "${IMAGE}", environment: { MODE: "\${MODE:-a}" }`,
    proxy: 'depends_on: { worker: { condition: service_started, restart: true } }',
    mail: 'x-shoal: { schedule: "* * * * *" }',
  };
  return withShop({ services }, async (shop) => {
    const { mesh, hub, stack } = shop;
    const { stacks } = shop.platform();
    await mesh.run(1, { kind: 'ingress.put', domain: 'apps.test' });
    await deployed(mesh, 1, { kind: 'app.scale', stack: 'shop', app: 'worker', cluster: 'default', replicas: 2 });
    await mesh.run(1, await stacks.settingsCommand('shop', { set: { MODE: 'b' } }));
    shop.publish('v2');
    const id = await shop.start();
    await shop.reaches(id, 'try-new-images');
    const copy = shop.leftovers()[0]?.split('/')[1] ?? '';
    expect(stacks.get(copy)?.item.fork).toMatchObject({ limits: ['cron', 'network', 'url'] });
    expect(shop.platform().ingress.routes({ stack: copy })).toEqual([]);
    expect(JSON.stringify(stacks.present({ items: stacks.list() }, false))).not.toContain('-trial-');
    expect(await shop.ended(id)).toBeUndefined();
    expect([hub.everRan(`${copy}/web-release-command`), hub.everRan('shop/web-release-command')]).toEqual([
      ['v2'],
      ['v1', 'v2'],
    ]);
    const latest = (app: string) =>
      shop
        .platform()
        .versions('shop', app)
        .find(({ number }) => number === 2);
    expect([hub.running('shop/worker'), latest('worker')?.spec.env, latest('proxy')?.number]).toEqual([
      ['v2'],
      { MODE: 'a' },
      2,
    ]);
    expect([stack.overrides(), stack.routes().map(({ host }) => host)]).toEqual([
      ['replicas'],
      expect.arrayContaining(['shop.test']),
    ]);

    shop.publish('v3', 'crashes');
    await mesh.run(1, await stacks.settingsCommand('shop', { set: { MODE: 'a' } }));
    const { apps } = await stack.plan(services);
    expect(apps.filter(({ change }) => change !== 'unchanged').map(({ name }) => name)).toEqual([]);
  });
});

it('leaves alone a pinned digest, a database that could change its major version, and an app that was changed by itself', () =>
  withShop({}, async (shop) => {
    const { mesh, hub, stack } = shop;
    const pin = shop.publish('v1');
    for (const image of ['postgres:latest', 'postgres:17']) hub.publish(image, '17.1');
    const services = {
      web: WEB,
      pinned: `image: "${IMAGE}@${pin}"`,
      loose: 'image: "postgres:latest"',
      db: 'image: "postgres:17"',
    };
    await stack.up(services);
    hub.publish('postgres:latest', '18.0');
    hub.publish('postgres:17', '17.2');
    shop.publish('v2');
    expect(await shop.update({ action: 'force' })).toBeUndefined();
    expect(Object.keys(services).map((app) => hub.everRan(`shop/${app}`))).toEqual([
      ['v1', 'v2'],
      ['v1'],
      ['17.1'],
      ['17.1', '17.2'],
    ]);
    expect(shop.states()).toEqual({ web: 'current', pinned: 'pinned', loose: 'held', db: 'current' });

    await deployed(mesh, 1, { kind: 'app.rollback', stack: 'shop', app: 'web', cluster: 'default' });
    hub.publish('postgres:17', '17.3');
    expect(await shop.update({ action: 'force' })).toBeUndefined();
    expect([hub.running('shop/web'), hub.running('shop/db')]).toEqual([['v1'], ['17.3']]);
    await deployed(mesh, 1, { kind: 'app.deploy', stack: 'shop', app: 'web', cluster: 'default', image: 'test:1' });
    hub.publish('postgres:17', '17.4');
    expect(await shop.update()).toMatch(/would undo the rollback, upgrade or removal of these apps: web/);
  }));

it('updates a managed database and an app that have no Compose file', () =>
  withShop({}, async ({ mesh, hub, platform }) => {
    new Databases(mesh);
    hub.publish('postgres:17', '17.1');
    const created = await mesh.settle(
      platform().databases.create('team', { name: 'db', engine: 'postgres', version: '17' }, context),
    );
    await mesh.finished(1, created.operationId ?? '');
    const found = await mesh.settle(platform().images.resolve(IMAGE, context));
    const image = { spec: { image: IMAGE }, resolvedImage: `${found?.repository}@${found?.digest}` };
    await deployed(mesh, 1, { kind: 'app.deploy', stack: 'team', app: 'api', cluster: 'default', ...image });
    filesOf(mesh, 'team/db').set('rows', 'a');
    hub.publish('postgres:17', '17.2');
    hub.publish(IMAGE, 'v2');
    await mesh.advance(TAG_CACHE_MS);
    await mesh.run(1, { kind: 'updates.set', stack: 'team', isEnabled: true, minAgeMs: 0, healthyForMs: 5_000 });
    await mesh.advance(8_000);
    await finishUpdates(mesh);
    expect([hub.running('team/db'), hub.running('team/api'), filesOf(mesh, 'team/db').get('rows')]).toEqual([
      ['17.2'],
      ['v2'],
      'a',
    ]);
  }));

it('finds the bad one among several new images', () =>
  withShop({}, async (shop) => {
    const { mesh, hub } = shop;
    hub.publish('acme/cache:1', 'c1');
    await shop.stack.up({ web: WEB, cache: 'image: "acme/cache:1"' });
    await mesh.advance(TAG_CACHE_MS);
    hub.publish('acme/cache:1', 'c2', 'crashes');
    shop.publish('v2');
    await shop.set({ isEnabled: true, minAgeMs: 0 });
    await mesh.advance(8_000);
    await finishUpdates(mesh);
    expect([hub.running('shop/web'), hub.everRan('shop/cache')]).toEqual([['v2'], ['c1']]);
    expect(shop.problems().map(({ message }) => formatMessage(message))).toEqual([
      expect.stringContaining('acme/cache:1'),
    ]);
  }));

it('says why a trial cannot run, blames no digest for it, and tries again', () =>
  withShop({ team: 'red' }, async (shop) => {
    const { mesh, hub } = shop;
    const isBlocked = async (reason: RegExp) => {
      await passDaysWithUpdates(mesh, 0.2, 1, 5_000);
      expect([shop.problemKinds(), evidenceOf(shop), shop.states()]).toEqual([
        ['update.blocked'],
        [expect.stringMatching(reason)],
        { web: 'waiting' },
      ]);
    };
    await mesh.run(1, { kind: 'quota.set', team: 'red', containers: 1 });
    shop.publish('v2', 'cannot-be-pulled');
    await shop.set({ isEnabled: true, minAgeMs: 0 });
    await mesh.advance(8_000);
    await isBlocked(/cannot run.*quota/is);
    await mesh.run(1, { kind: 'quota.set', team: 'red', containers: 10 });
    shop.publish('v1', 'fails-check');
    shop.publish('v2', 'cannot-be-pulled');
    await shop.set({ checks: [{ app: 'web', command: CHECK }] });
    await isBlocked(/does not work with the current images: The check command/);
    await shop.set({ checks: null });
    await isBlocked(/toomanyrequests/);
    shop.publish('v2');
    await passDaysWithUpdates(mesh, 1.1, 1, 5_000);
    expect([hub.running('shop/web'), shop.problems(), shop.leftovers()]).toEqual([['v2'], [], []]);
  }));

it("looks up a private image with its team's login, and reports a login that no longer works", () =>
  withShop({ team: 'red' }, async (shop) => {
    const { mesh } = shop;
    await shop.set({ isEnabled: true, minAgeMs: 0 });
    const login = { username: 'red', password: 'secret' };
    mesh.upstream.requireLogin(DOCKER_HUB_URL, login);
    await passDays(mesh, 0.15, 0.05, 8_000);
    expect([shop.problemKinds(), evidenceOf(shop)]).toEqual([
      ['update.blocked'],
      [expect.stringContaining('cannot be looked up')],
    ]);
    await shop.set({ isEnabled: false });
    expect(shop.problems()).toEqual([]);
    shop.publish('v2');
    const addLogin = (owner: object) =>
      mesh.run(1, putCommand(shop.platform(), upstreams, { name: 'docker.io', ...owner }, login));
    await mesh.addTeam('blue');
    await addLogin({ team: 'blue' });
    expect(await shop.update()).toMatch(/401/);
    await addLogin({ team: 'red' });
    expect([await shop.update(), shop.hub.running('shop/web')]).toEqual([undefined, ['v2']]);
  }));

it('deploys no digest that a registry cannot confirm, and reports an outage that lasts for days', () =>
  withShop({}, async (shop) => {
    const { mesh } = shop;
    await shop.set({ isEnabled: true, minAgeMs: 1.5 * DAY_MS });
    shop.publish('v2');
    await passDays(mesh, 1.1, 1.1, 8_000);
    mesh.upstream.setDown(DOCKER_HUB_URL, true);
    await passDays(mesh, 1, 0.2, 8_000);
    const { images = [] } = shop.platform().updates.of('shop') ?? {};
    expect([images.map(({ state }) => state), shop.problems()]).toEqual([['unknown'], []]);
    await passDays(mesh, 5, 1, 8_000);
    expect([evidenceOf(shop), shop.hub.everRan('shop/web')]).toEqual([
      [expect.stringContaining('cannot be looked up')],
      ['v1'],
    ]);
    mesh.upstream.setDown(DOCKER_HUB_URL, false);
    await passDaysWithUpdates(mesh, 1.1);
    expect([shop.problems(), shop.hub.running('shop/web')]).toEqual([[], ['v2']]);
  }));

it('reports a tag that always moves before the minimum age', () =>
  withShop({}, async (shop) => {
    await shop.set({ isEnabled: true, minAgeMs: 7 * DAY_MS });
    for (let count = 0; count < 9; count++) {
      expect(shop.problems()).toEqual([]);
      shop.publish(`nightly-${count}`);
      await passDays(shop.mesh, 5, 5, 3_000);
    }
    expect([evidenceOf(shop), shop.hub.everRan('shop/web')]).toEqual([[expect.stringContaining('--min-age')], ['v1']]);
  }));

it('deploys nothing if the stack changes during the trial, and forgets a removed stack', () =>
  withShop({}, async (shop) => {
    const { mesh, hub } = shop;
    shop.publish('v2');
    await shop.set({ healthyForMs: 15_000 });
    const id = await shop.start();
    await shop.reaches(id, 'try-current-images');
    await shop.stack.up({ web: `${WEB}, environment: { MODE: b }` });
    expect(await shop.ended(id)).toMatch(/has changed during the update/);
    expect([hub.everRan('shop/web'), shop.problems(), shop.leftovers()]).toEqual([['v1'], [], []]);
    await deployed(mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes: true });
    await mesh.advance(3_000);
    const { catalog } = mesh.host(1).services;
    expect(['updatepolicies/', 'updatestates/'].flatMap((prefix) => catalog.keys(prefix as never))).toEqual([]);
  }));

it('keeps updates off when a removed stack is restored, although its file opts in', () =>
  withShop({ services: { web: `${WEB}, pull_policy: daily` } }, async (shop) => {
    const restores = restoresOf(shop.mesh, 'shop');
    await shop.set({ isEnabled: false });
    const backup = await restores.backUp();
    await deployed(shop.mesh, 1, { kind: 'stack.delete', stack: 'shop', volumes: true });
    await restores.restore({ backup });
    expect(shop.status()).toMatchObject({ isEnabled: false, chosen: { healthyForMs: 5_000 } });
    await shop.set({ isEnabled: true });
    await restores.restore({ backup });
    expect(shop.status().isEnabled).toBe(true);
  }));

it('starts no app that a user has stopped, before the trial or during it', () =>
  withShop({ services: { web: WEB, worker: `image: "${IMAGE}"` } }, async (shop) => {
    const { mesh, hub } = shop;
    async function stop(app: string): Promise<void> {
      const [{ id } = expect.unreachable()] = shop.platform().containers({ stack: 'shop', app });
      await mesh.run(1, { kind: 'container.power', stack: 'shop', app, containerId: id, action: 'stop' });
      await mesh.advance(3_000);
    }
    await stop('worker');
    shop.publish('v2');
    expect(await shop.update()).toBeUndefined();
    expect([hub.running('shop/web'), hub.running('shop/worker')]).toEqual([['v2'], []]);
    expect(shop.states()).toEqual({ web: 'current', worker: 'held' });

    shop.publish('v3');
    await mesh.advance(TAG_CACHE_MS);
    const id = await shop.start();
    await shop.reaches(id, 'try-current-images');
    await stop('web');
    expect([await shop.ended(id), hub.running('shop/web')]).toEqual([expect.stringContaining('has changed'), []]);
  }));

it('takes a build for another architecture for no update, and undoes no rollback for it', () =>
  withShop({}, async (shop) => {
    const { mesh, hub } = shop;
    const updateAfter = async (armBuild: string) => {
      hub.publishIndex(IMAGE, 'v2', armBuild);
      await shop.update();
      return [shop.causes()?.filter((cause) => cause === 'update').length, shop.states().web];
    };
    expect(await updateAfter('arm1')).toEqual([1, 'current']);
    expect(await updateAfter('arm2')).toEqual([1, 'current']);
    await deployed(mesh, 1, { kind: 'app.rollback', stack: 'shop', app: 'web', cluster: 'default' });
    expect(await updateAfter('arm3')).toEqual([1, 'skipped']);
  }));

it('warns of each app that a trial does not prove, and of a deploy with a digest that has failed', () =>
  withShop({}, async (shop) => {
    const { mesh } = shop;
    const image = `image: "${IMAGE}"`;
    await shop.stack.up({
      web: `${WEB}, ${CHECKED}`,
      bare: image,
      nightly: `${image}, x-shoal: { schedule: "@daily" }`,
    });
    await shop.set({ isEnabled: true });
    expect(shop.status().notices.map(({ detail }) => detail)).toEqual([
      expect.stringContaining('these apps start: bare.'),
      expect.stringContaining('has never run: nightly.'),
    ]);
    const digest = shop.publish('v2', 'crashes');
    expect(await shop.update()).not.toMatch(/rolled back/i);
    const resolvedImage = `docker.io/acme/shop@${digest}`;
    const deploy = { kind: 'app.deploy', stack: 'shop', app: 'bare', cluster: 'default', image: IMAGE } as const;
    const { warnings } = await mesh.run(1, { ...deploy, resolvedImage });
    expect(warnings).toMatchObject([{ detail: expect.stringContaining('has failed as an update') }]);
  }));
