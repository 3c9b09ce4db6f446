import { describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { ControllerRuntime } from '../../../../agent/foundation/lib/controllers/controller-runtime.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { GarbageCollector, type GarbageCollectorDeps } from '../../../../agent/images/registry/garbage-collector.ts';
import { ImageMetadata } from '../../../../agent/images/registry/image-metadata.ts';
import type { TagRecord } from '../../../../protocol/schemas/images/image.ts';
import { hostA, newWorld } from '../../../framework/model-world.ts';
import { digestOf, factsOf } from './fixtures.ts';

const HUB = 'docker.io/library/nginx';
const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;

/** Creates a host that is the steward of all repositories and holds no blobs, so it deletes only records. */
function collecting(nowMs: number) {
  const clock = new FakeClock({ startMs: nowMs });
  const world = newWorld(() => clock.nowMs());
  const handlers = new Set<(keys: readonly string[]) => void>();
  let known = new Map<string, unknown>();
  const notify = () => {
    const records = ['tags/', 'manifests/', 'repositories/'].flatMap((prefix) => world.list(prefix));
    const current = new Map<string, unknown>(records.map(({ key, value }) => [key, JSON.stringify(value)]));
    const changed = [...known.keys(), ...current.keys()].filter((key) => known.get(key) !== current.get(key));
    known = current;
    for (const handler of handlers) handler(changed);
  };
  const catalog = {
    get: <T>(key: string) => wrap(world.get<T>(key)),
    list: <T>(prefix: string) => world.list<T>(prefix).map(({ key, value }) => ({ key, value })),
    keys: (prefix: string) => world.list(prefix).map(({ key }) => key),
    onChange: (handler: (keys: readonly string[]) => void) => {
      handlers.add(handler);
      return () => handlers.delete(handler);
    },
  };
  const state = { uses: [] as ({ image: string } | undefined)[], isInMajority: true };
  const deps = {
    records: world,
    extensions: { all: () => [() => state.uses] },
    events: { record: () => {} },
    blobs: { list: async () => [], remove: async () => {} },
    catalog,
    images: new ImageMetadata(catalog as never, () => new Map()),
    hostId: hostA,
    replication: { isLeased: () => false },
    steward: {
      change: async (_key: string, draw: () => Parameters<typeof world.apply>[0]) => world.apply(draw()),
    },
    view: { containers: () => [], stewardOf: () => hostA },
    clock,
    controllers: new ControllerRuntime({ clock, log: silentLog }),
    onRemoved: () => {},
    diskShortage: { whileShort: () => {}, bytesOf: () => 0 },
    isReady: () => true,
    isInMajority: () => state.isInMajority,
  } as unknown as GarbageCollectorDeps;
  const collector = new GarbageCollector(deps);
  /** Runs a sweep and returns the remaining image records. */
  const sweep = async (): Promise<string[]> => {
    notify();
    const swept = collector.collect();
    await clock.advance(60_000);
    await swept;
    return [...world.list('tags/'), ...world.list('manifests/')].map(({ key }) => key.replace(/sha256:0*/, '')).sort();
  };
  return { world, clock, sweep, state };
}

function wrap<T>(value: T | undefined) {
  return value === undefined ? undefined : ({ value } as never);
}

it('deletes an upstream tag that was not resolved for a month, even if its image is in use, and keeps other tags', async () => {
  const nowMs = Date.parse('2030-03-01T00:00:00Z');
  const { world, clock, sweep } = collecting(nowMs);
  const daysAgo = (days: number) => ({ pushedAt: new Date(nowMs - days * DAY_MS).toISOString() });
  for (const [tag, number, days] of [
    ['old', 1, 31],
    ['used', 2, 31],
    ['young', 3, 20],
  ] as const) {
    world.do({ kind: 'image.push', repository: HUB, manifest: factsOf(number), tag });
    world.change<TagRecord>(`tags/${HUB}/${tag}`, daysAgo(days));
    for (const { key } of world.list(`manifests/${HUB}/`)) world.change(key, daysAgo(31));
  }
  world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(4), tag: 'old' });
  world.change<TagRecord>('tags/team/app/old', daysAgo(365));
  world.do({ kind: 'app.put', stack: 'web', app: 'shop' });
  const resolvedImage = `${HUB}@${factsOf(2).digest}`;
  world.do({ kind: 'version.create', stack: 'web', app: 'shop', spec: { image: 'nginx:used' }, resolvedImage });
  await sweep();
  await clock.advance(7 * DAY_MS);
  expect(await sweep()).toEqual([
    `manifests/${HUB}/2`,
    `manifests/${HUB}/3`,
    'manifests/team/app/4',
    `tags/${HUB}/young`,
    'tags/team/app/old',
  ]);
});

it('deletes an image two hours after it becomes unreferenced, regardless of its age', async () => {
  const { world, clock, sweep } = collecting(Date.parse('2030-03-01T00:00:00Z'));
  for (const number of [1, 2])
    world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(number), tag: 'v1' });
  world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(3), tag: 'v3' });
  world.do({ kind: 'image.untag', repository: 'team/app', tag: 'v3' });
  const all = ['manifests/team/app/1', 'manifests/team/app/2', 'manifests/team/app/3', 'tags/team/app/v1'];
  expect(await sweep()).toEqual(all);
  await clock.advance(HOUR_MS);
  world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(3), tag: 'v3' });
  expect(await sweep()).toEqual([...all, 'tags/team/app/v3']);
  world.do({ kind: 'image.untag', repository: 'team/app', tag: 'v3' });
  await clock.advance(HOUR_MS);
  expect(await sweep()).toEqual(['manifests/team/app/2', 'manifests/team/app/3', 'tags/team/app/v1']);
  await clock.advance(2 * HOUR_MS);
  expect(await sweep()).toEqual(['manifests/team/app/2', 'tags/team/app/v1']);
});

it('keeps the image of every container of a version, also after their tags have moved', async () => {
  const { world, clock, sweep } = collecting(Date.parse('2030-03-01T00:00:00Z'));
  for (const number of [1, 2, 3, 4, 5])
    world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(number), tag: 'v1' });
  world.do({ kind: 'app.put', stack: 'web', app: 'shop' });
  const image = 'team/app:v1';
  const pinned = (number: number) => `team/app@${digestOf(number)}`;
  world.do({
    kind: 'version.create',
    stack: 'web',
    app: 'shop',
    spec: { image, sidecars: [{ name: 'side', image }], initContainers: [{ name: 'first', image }] },
    resolvedImage: pinned(1),
    extraImages: { side: pinned(2), first: pinned(3) },
  });
  await sweep();
  await clock.advance(3 * HOUR_MS);
  expect(await sweep()).toEqual([...[1, 2, 3, 5].map((number) => `manifests/team/app/${number}`), 'tags/team/app/v1']);
});

it('retention deletes the signatures of deleted images and keeps those of the others', async () => {
  const { world, clock, sweep } = collecting(Date.parse('2030-03-01T00:00:00Z'));
  const retention = { keepLast: 1 };
  world.do({ kind: 'repository.put', repository: 'team/app', retention });
  for (const number of [1, 2]) {
    const signature = `${digestOf(number).replace(':', '-')}.sig`;
    world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(number), tag: `v${number}` });
    world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(number + 4), tag: signature });
    await clock.advance(1_000);
  }
  for (let hours = 0; hours < 8; hours++) {
    await sweep();
    await clock.advance(HOUR_MS);
  }
  expect(await sweep()).toEqual([
    'manifests/team/app/2',
    'manifests/team/app/6',
    `tags/team/app/${digestOf(2).replace(':', '-')}.sig`,
    'tags/team/app/v2',
  ]);
});

it('keeps an image that lost its tag in a partition for as long as the history has the tag', async () => {
  const { world, clock, sweep } = collecting(Date.parse('2030-03-01T00:00:00Z'));
  for (const number of [1, 2]) world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(number) });
  const loser = { repository: 'team/app', tag: 'v1', digest: digestOf(1), pushedAt: '2030-01-01T00:00:00.000Z' };
  world.apply([{ key: 'history/tags/team/app/v1/0', value: loser }]);
  await sweep();
  await clock.advance(3 * HOUR_MS);
  expect(await sweep()).toEqual(['manifests/team/app/1']);
});

it('deletes signatures with their image without retention rules, but not those of images in other repositories', async () => {
  const { world, clock, sweep } = collecting(Date.parse('2030-03-01T00:00:00Z'));
  const signatureOf = (number: number) => `${digestOf(number).replace(':', '-')}.sig`;
  world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(1) });
  for (const number of [1, 2])
    world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(number + 4), tag: signatureOf(number) });
  await sweep();
  await clock.advance(3 * HOUR_MS);
  expect(await sweep()).toEqual(['manifests/team/app/6', `tags/team/app/${signatureOf(2)}`]);
});

it('retention keeps immutable tags', async () => {
  const { world, sweep } = collecting(Date.parse('2030-03-01T00:00:00Z'));
  world.do({ kind: 'repository.put', repository: 'team/app', retention: { keepTags: [] }, immutableTags: ['v*'] });
  for (const tag of ['v1', 'test']) world.do({ kind: 'image.push', repository: 'team/app', manifest: factsOf(1), tag });
  expect(await sweep()).toEqual(['manifests/team/app/1', 'tags/team/app/v1']);
});

describe('an image that a stack has built', () => {
  const repository = 'shop/web';
  const push = { kind: 'image.push', repository, manifest: factsOf(1), tag: 'abc' } as const;
  const STORED = ['manifests/shop/web/1', 'tags/shop/web/abc'];
  function built() {
    const all = collecting(Date.parse('2030-03-01T00:00:00Z'));
    all.world.do({ ...push, builtBy: 'shop' });
    const sweepIn = async (ms: number) => {
      await all.clock.advance(ms);
      return all.sweep();
    };
    return { ...all, sweepIn };
  }

  it('loses its tag after the grace period, and goes after another', async () => {
    const { sweepIn } = built();
    expect(await sweepIn(HOUR_MS)).toEqual(STORED);
    expect(await sweepIn(HOUR_MS)).toEqual(['manifests/shop/web/1']);
    expect(await sweepIn(2 * HOUR_MS)).toEqual([]);
  });

  it.each<[string, (all: ReturnType<typeof built>) => unknown]>([
    ['it is in use', ({ state }) => state.uses.push({ image: `other/name@${digestOf(1)}` })],
    ['a use cannot be read', ({ state }) => state.uses.push(undefined)],
    ['the member is in a minority', ({ state }) => Object.assign(state, { isInMajority: false })],
    ['a user has pushed the same tag', ({ world }) => [world.do(push), world.do({ ...push, builtBy: 'shop' })]],
    ['its tag is immutable', ({ world }) => world.do({ kind: 'repository.put', repository, immutableTags: ['*'] })],
    [
      'its repository has rules',
      ({ world }) => world.do({ kind: 'repository.put', repository, retention: { keepLast: 1 } }),
    ],
    ['the clean-up is off', ({ world }) => world.do({ kind: 'image-cleanup.put', keepsUnused: true })],
  ])('stays if %s', async (_name, prepare) => {
    const all = built();
    prepare(all);
    await all.sweepIn(3 * HOUR_MS);
    expect(await all.sweepIn(3 * HOUR_MS)).toEqual(STORED);
  });

  it('stays under the tag that a user has added', async () => {
    const { world, sweepIn } = built();
    world.do({ ...push, tag: 'good' });
    await sweepIn(3 * HOUR_MS);
    expect(await sweepIn(3 * HOUR_MS)).toEqual(['manifests/shop/web/1', 'tags/shop/web/good']);
  });
});
