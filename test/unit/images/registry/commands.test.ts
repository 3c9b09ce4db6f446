import { describe, expect, it } from 'vitest';
import { restoredTag } from '../../../../agent/images/registry/core/tags.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { ManifestFacts, ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';
import { newWorld, validateRecord, type World } from '../../../framework/model-world.ts';
import { blob, digestOf, factsOf, indexOf } from './fixtures.ts';

const repository = 'team/app';
const push = (manifest: ManifestFacts, tag?: string, name = repository) =>
  ({ kind: 'image.push', repository: name, manifest, ...(tag === undefined ? {} : { tag }) }) as const;
const remove = (number: number, force?: boolean) =>
  ({ kind: 'image.delete', repository, digest: digestOf(number), ...(force === undefined ? {} : { force }) }) as const;
const attached = (subject: number, suffix: string) => digestOf(subject).replace(':', '-') + suffix;
const tagOf = (world: World, tag: string) => world.get<TagRecord>(`tags/${repository}/${tag}`);
const keysOf = (world: World) =>
  [...world.records.keys()].filter((key) => /^(tags|manifests|repositories)\//.test(key)).sort();
/** Returns a command that creates an app version which uses an image by digest. */
const run = (number: number, of = repository) =>
  ({
    kind: 'version.create',
    stack: 'web',
    app: 'shop',
    spec: { image: `${of}:1` },
    resolvedImage: `${of}@${digestOf(number)}`,
  }) as const;
function withApp(): World {
  const world = newWorld();
  world.do({ kind: 'app.put', stack: 'web', app: 'shop' });
  return world;
}

describe('a push', () => {
  it('writes the manifest and its tag as valid catalog records', () => {
    const world = newWorld();
    const { writes } = world.do(push(factsOf(1), 'v1'));
    expect(writes.map(({ key }) => key)).toEqual([`manifests/team/app/${digestOf(1)}`, 'tags/team/app/v1']);
    for (const { key, value } of writes) expect(validateRecord(key, value)).toBeUndefined();
    expect(tagOf(world, 'v1')).toMatchObject({ digest: digestOf(1), pushedBy: 'tk_admin', history: [] });
  });

  it('by digest alone sets no tag', () => {
    const world = newWorld();
    world.do(push(factsOf(1)));
    expect(keysOf(world)).toEqual([`manifests/team/app/${digestOf(1)}`]);
  });

  it('of the same manifest writes nothing, unless the manifest is old enough to be garbage-collected', () => {
    const world = newWorld();
    world.do(push(factsOf(1)));
    expect(world.do(push(factsOf(1))).writes).toEqual([]);
    world.change<ManifestRecord>(`manifests/team/app/${digestOf(1)}`, { pushedAt: '2029-12-31T00:00:00.000Z' });
    expect(world.do(push(factsOf(1))).writes).toMatchObject([{ value: { pushedAt: expect.stringMatching(/^2030/) } }]);
  });

  it.each([
    { name: 'docker.io/library/nginx', agoH: 25, renews: true },
    { name: 'docker.io/library/nginx', agoH: 23, renews: false },
    { name: repository, agoH: 1, renews: true },
  ])('of the same tag to $name after $agoH hours updates its push time: $renews', ({ name, agoH, renews }) => {
    const world = newWorld();
    world.do(push(factsOf(1), 'v1', name));
    const key = `tags/${name}/v1`;
    const pushedAt = new Date(Date.parse(world.get<TagRecord>(key)?.pushedAt ?? '') - agoH * 3_600_000).toISOString();
    world.change<TagRecord>(key, { pushedAt });
    world.do(push(factsOf(1), 'v1', name));
    const after = world.get<TagRecord>(key);
    expect(after?.pushedAt !== pushedAt).toBe(renews);
    expect(after).toMatchObject({ digest: digestOf(1), history: [] });
  });

  it('keeps a limited history of the tag, newest first', () => {
    const world = newWorld();
    for (let number = 1; number <= limits.tagHistory + 3; number++) world.do(push(factsOf(number), 'v1'));
    const { digest, history } = tagOf(world, 'v1') ?? { digest: undefined, history: [] };
    expect(digest).toBe(digestOf(limits.tagHistory + 3));
    expect(history).toHaveLength(limits.tagHistory);
    expect(history[0]).toMatchObject({ digest: digestOf(limits.tagHistory + 2), pushedBy: 'tk_admin' });
  });

  it('of a new tag is refused at the tag limit, but an existing tag can still move', () => {
    const world = newWorld();
    world.do(push(factsOf(1), 'v1'));
    const record = tagOf(world, 'v1');
    for (let at = 1; at < limits.tagsPerRepository; at++)
      world.records.set(`tags/${repository}/t${at}`, { ...record, tag: `t${at}` });
    expect(world.ask(push(factsOf(1), 'new'))).toMatchObject({
      ok: false,
      code: 'conflict',
      fieldErrors: [{ pointer: '/tag' }],
    });
    expect(world.ask(push(factsOf(2), 'v1'))).toMatchObject({ ok: true });
  });
});

describe('a quota', () => {
  const limited = (quotaBytes: number | null): World => {
    const world = newWorld();
    world.do({ kind: 'namespace.put', namespace: 'team', quotaBytes });
    world.do(push(factsOf(1, { layers: [blob(50, 1_000)] })));
    return world;
  };

  it('counts each unique blob of the namespace once', () => {
    const world = limited(1_500);
    // 1 200 bytes so far; this one shares the large layer.
    expect(world.try(push(factsOf(2, { layers: [blob(50, 1_000)] }), 'x', 'team/other'))).toMatchObject({ ok: true });
    const refused = world.try(push(factsOf(3), 'x'));
    expect(refused).toMatchObject({ ok: false, code: 'quota-exceeded' });
    if (!refused.ok) for (const size of ['1.4 KiB', '1.3 KiB', '1.5 KiB']) expect(refused.detail).toContain(size);
  });

  it('does not apply to other namespaces, upstream images or existing manifests', () => {
    const world = limited(1_200);
    expect(world.ask(push(factsOf(3), 'x', 'teams/app'))).toMatchObject({ ok: true });
    expect(world.ask(push(factsOf(3), 'x', 'team'))).toMatchObject({ ok: true });
    expect(world.ask(push(factsOf(3), 'x', 'team.example/app'))).toMatchObject({ ok: true });
    expect(world.ask(push(factsOf(1, { layers: [blob(50, 1_000)] }), 'again'))).toMatchObject({ ok: true });
  });

  it('does not count an untagged image until it is tagged again', () => {
    const world = newWorld();
    const large = (number: number) => factsOf(number, { layers: [blob(number + 50, 1_000)] });
    const [first, second, third] = [large(1), large(2), large(3)];
    world.do({ kind: 'namespace.put', namespace: 'team', quotaBytes: 2_800 });
    for (const image of [first, second]) world.do(push(image));
    world.do(push(indexOf(10, 1, 2), 'all'));
    expect(world.ask(push(third, 'x'))).toMatchObject({ ok: false, code: 'quota-exceeded' });
    // The tag moves to an index that still lists one of the images.
    world.do(push(indexOf(11, 2), 'all'));
    expect(world.ask(push(third, 'x'))).toMatchObject({ ok: true });
    expect(world.ask(push(first, 'again'))).toMatchObject({ ok: true });
    world.do(push(third, 'x'));
    expect(world.ask(push(first, 'again'))).toMatchObject({ ok: false, code: 'quota-exceeded' });
    world.do({ kind: 'image.untag', repository, tag: 'x' });
    expect(world.ask(push(first, 'again'))).toMatchObject({ ok: true });
    world.do(push(third, 'x'));
    expect(world.ask(push(first, 'again'))).toMatchObject({ ok: false, code: 'quota-exceeded' });
  });

  it('can be removed', () => {
    const world = limited(null);
    expect(world.ask(push(factsOf(3, { layers: [blob(51, 1e12)] })))).toMatchObject({ ok: true });
  });

  it('of the unnamed namespace applies to repositories without a namespace', () => {
    const world = newWorld();
    world.do({ kind: 'namespace.put', namespace: 'default', quotaBytes: 150 });
    expect(world.ask(push(factsOf(3), 'x', 'app'))).toMatchObject({ ok: false, code: 'quota-exceeded' });
    expect(world.ask(push(factsOf(3), 'x', 'default/app'))).toMatchObject({ ok: false, code: 'quota-exceeded' });
    expect(world.ask(push(factsOf(3), 'x', 'team/app'))).toMatchObject({ ok: true });
  });
});

describe('deleting', () => {
  it('a tag keeps its manifest', () => {
    const world = newWorld();
    world.do(push(factsOf(1), 'v1'));
    world.do({ kind: 'image.untag', repository, tag: 'v1' });
    expect(keysOf(world)).toEqual([`manifests/team/app/${digestOf(1)}`]);
    expect(world.ask({ kind: 'image.untag', repository, tag: 'v1' })).toMatchObject({ ok: false, code: 'not-found' });
  });

  it('an image also deletes its signatures and attestations, unless something else needs them', () => {
    const world = newWorld();
    const about = (subject: number, number: number) => ({ ...factsOf(number), subject: digestOf(subject) });
    world.do(push(factsOf(1), 'v1'));
    world.do(push(factsOf(2), attached(1, '.sig')));
    world.do(push(about(1, 3)));
    world.do(push(indexOf(4, 3), attached(1, '')));
    world.do(push(factsOf(5), attached(3, '.sig')));
    world.do(push(about(1, 6), 'own'));
    for (const subject of [1, 6]) world.do(push(factsOf(7), attached(subject, '.att')));
    world.do(remove(1));
    expect(keysOf(world)).toEqual([
      `manifests/team/app/${digestOf(6)}`,
      `manifests/team/app/${digestOf(7)}`,
      'tags/team/app/own',
      `tags/team/app/${attached(6, '.att')}`,
    ]);
  });

  it('a manifest also deletes its tags, and no others', () => {
    const world = newWorld();
    for (const tag of ['v1', 'latest']) world.do(push(factsOf(1), tag));
    world.do(push(factsOf(2), 'v2'));
    world.do(push(factsOf(1), 'v1', 'team/app/below'));
    world.do(remove(1));
    expect(keysOf(world)).toEqual([
      `manifests/team/app/below/${digestOf(1)}`,
      `manifests/team/app/${digestOf(2)}`,
      'tags/team/app/below/v1',
      'tags/team/app/v2',
    ]);
    expect(world.ask(remove(1))).toMatchObject({ ok: false, code: 'not-found' });
  });

  it('an image in a tagged index is refused unless forced, but the index can be deleted', () => {
    const world = newWorld();
    world.do(push(factsOf(1)));
    world.do(push(indexOf(2, 1)));
    world.do(push(indexOf(3, 2), 'multi'));
    const refused = world.ask(remove(1));
    expect(refused).toMatchObject({ ok: false, code: 'conflict' });
    if (!refused.ok) expect(refused.detail).toContain('the index tagged "multi"');
    expect(world.ask(remove(1, true))).toMatchObject({ ok: true });
    expect(world.ask(remove(3))).toMatchObject({ ok: true });
    world.do({ kind: 'image.untag', repository, tag: 'multi' });
    expect(world.ask(remove(1))).toMatchObject({ ok: true });
  });

  it.each([
    ['its resolved digest', run(2)],
    ['a digest in its spec', { ...run(2), spec: { image: `team/app@${digestOf(2)}` }, resolvedImage: undefined }],
  ])('an image that an app uses by %s is refused unless forced', (_, version) => {
    const world = withApp();
    world.do(push(factsOf(1)));
    world.do(push(indexOf(2, 1), 'v1'));
    const { resolvedImage, ...plain } = version;
    world.do(resolvedImage === undefined ? plain : { ...plain, resolvedImage });
    for (const number of [1, 2]) {
      const refused = world.ask(remove(number));
      expect(refused).toMatchObject({ ok: false, code: 'conflict' });
      if (!refused.ok) expect(refused.detail).toContain('"web/shop", version 1');
      expect(world.ask(remove(number, true))).toMatchObject({ ok: true });
    }
    const all = world.ask({ kind: 'repository.delete', repository });
    expect(all).toMatchObject({ ok: false, code: 'conflict' });
    expect(world.ask({ kind: 'repository.delete', repository, force: true })).toMatchObject({ ok: true });
  });

  it('an image is allowed if an app uses the same digest from another repository', () => {
    const world = withApp();
    world.do(push(factsOf(1)));
    world.do(run(1, 'their/app'));
    expect(world.ask(remove(1))).toMatchObject({ ok: true });
  });
});

describe('a repository', () => {
  it('keeps the fields that an update omits, and null removes its retention rules', () => {
    const world = newWorld();
    world.do({ kind: 'repository.put', repository, description: 'ours', retention: { keepLast: 3 } });
    world.do({ kind: 'repository.put', repository });
    expect(world.get(`repositories/${repository}`)).toMatchObject({
      name: repository,
      description: 'ours',
      retention: { keepLast: 3 },
    });
    world.do({ kind: 'repository.put', repository, retention: null });
    expect(world.get(`repositories/${repository}`)).not.toHaveProperty('retention');
  });

  it('is deleted with all its contents, but nested repositories are kept', () => {
    const world = newWorld();
    world.do({ kind: 'repository.put', repository });
    world.do(push(factsOf(1), 'v1'));
    world.do(push(factsOf(1), 'v1', 'team/app/below'));
    world.do({ kind: 'repository.delete', repository });
    expect(keysOf(world)).toEqual([`manifests/team/app/below/${digestOf(1)}`, 'tags/team/app/below/v1']);
    expect(world.ask({ kind: 'repository.delete', repository })).toMatchObject({ ok: false, code: 'not-found' });
  });

  it('cannot be deleted if it has more records than one command may delete', () => {
    const world = newWorld();
    for (let at = 0; at < 2_000; at++) {
      const tag = `${at}`.padStart(100, 't');
      world.records.set(`tags/${repository}/${tag}`, { repository, tag, digest: digestOf(1) });
    }
    expect(world.ask({ kind: 'repository.delete', repository })).toMatchObject({ ok: false, code: 'too-large' });
  });
});

describe('an immutable tag', () => {
  function released(): World {
    const world = newWorld();
    world.do({ kind: 'repository.put', repository, immutableTags: ['v*', 's*'] });
    world.do({ kind: 'repository.put', repository, description: 'keeps the rule' });
    world.do(push(factsOf(1)));
    for (const tag of ['v1', 'latest']) world.do(push(indexOf(2, 1), tag));
    return world;
  }

  it.each([
    ['a push of another image', push(factsOf(3), 'v1')],
    ['its deletion', { kind: 'image.untag', repository, tag: 'v1' }],
    ['a forced deletion of its image', remove(2, true)],
    ['a forced deletion of one platform', remove(1, true)],
    ['a forced deletion of the repository', { kind: 'repository.delete', repository, force: true }],
  ] as const)('refuses %s until the rule is removed', (_name, command) => {
    const world = released();
    expect(world.ask(command)).toMatchObject({
      ok: false,
      detail: expect.stringContaining('team/app:v1 is immutable'),
    });
    world.do({ kind: 'repository.put', repository, immutableTags: [] });
    expect(world.ask(command)).toMatchObject({ ok: true });
  });

  it('allows a repeated push, further signatures and changes of other tags', () => {
    const world = released();
    world.do(push(factsOf(3), attached(2, '.sig')));
    for (const command of [
      push(indexOf(2, 1), 'v1'),
      push(factsOf(4), attached(2, '.sig')),
      push(factsOf(5), 'latest'),
    ])
      expect(world.ask(command)).toMatchObject({ ok: true });
  });

  it('returns to the earlier push of a conflict, while a mutable tag beside it keeps the later one', () => {
    const world = released();
    const restored = ['v1', 'latest'].map((tag) => {
      const earlier = tagOf(world, tag) ?? expect.fail(`there is no tag ${tag}`);
      const later = { digest: digestOf(3), pushedAt: '2031-01-01T00:00:00.000Z' };
      world.change<TagRecord>(`tags/${repository}/${tag}`, later);
      return restoredTag(world, earlier)?.digest;
    });
    expect(restored).toEqual([digestOf(2), undefined]);
  });

  it('cannot be in an upstream repository', () => {
    const verdict = newWorld().ask({ kind: 'repository.put', repository: 'ghcr.io/a/b', immutableTags: ['*'] });
    expect(verdict).toMatchObject({ ok: false, code: 'invalid-request' });
  });
});
