import { describe, expect, it } from 'vitest';
import { validateSpec } from '../../../../agent/workloads/apps/core/validate-spec.ts';
import { settleDeleted } from '../../../../agent/workloads/secrets/core/deleted-secrets.ts';
import { listSecrets, versionsOf } from '../../../../agent/workloads/secrets/core/secrets.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { parseSecretRef, writeSecretRef } from '../../../../protocol/workloads/secret-refs.ts';
import { newWorld } from '../../../framework/model-world.ts';

const db = { stack: 'web', secret: 'db' } as const;
const set = (encrypted: string) => ({ kind: 'secret.set', ...db, encrypted }) as const;
const remove = { kind: 'secret.delete', ...db } as const;

describe('setting a secret', () => {
  it('creates its stack', () => {
    const world = newWorld();
    world.do({ ...set('a'), stack: 'new' });
    expect(world.get('stacks/new')).toMatchObject({ name: 'new' });
  });

  it('keeps the last versions, and can reuse one of them', () => {
    const world = newWorld();
    for (let number = 1; number <= 12; number++) world.do(set(`value ${number}`));
    expect(world.ask({ kind: 'secret.set', ...db, fromVersion: 2 })).toMatchObject({ code: 'not-found' });
    world.do({ kind: 'secret.set', ...db, fromVersion: 3 });
    const versions = versionsOf(world, 'web', 'db');
    expect(versions).toHaveLength(limits.secretVersions);
    expect(versions.at(-1)).toMatchObject({ number: 13, encrypted: 'value 3' });
  });

  it('makes the new version current even if the clock went back', () => {
    let nowMs = 2e12;
    const world = newWorld(() => nowMs);
    world.do(set('old'));
    nowMs -= 60_000;
    world.do(set('new'));
    expect(versionsOf(world, 'web', 'db').at(-1)?.encrypted).toBe('new');
  });

  it('starts again after a deletion', () => {
    const world = newWorld();
    for (const command of [set('a'), set('b'), remove]) world.do(command);
    expect(world.ask({ kind: 'secret.set', ...db, fromVersion: 2 })).toMatchObject({ code: 'not-found' });
    world.do(set('c'));
    expect(versionsOf(world, 'web', 'db')).toMatchObject([{ number: 1, encrypted: 'c' }]);
  });
});

describe('deleting a secret', () => {
  const deploy = { kind: 'app.deploy', stack: 'web', app: 'shop', cluster: 'default' } as const;
  const spec = { image: 'nginx', secrets: [{ name: 'db' }] };

  it('hides it at once, and purges it later', () => {
    const world = newWorld();
    for (const command of [set('a'), remove]) world.do(command);
    expect(listSecrets(world)).toEqual([]);
    const { nowMs } = world.context();
    expect(settleDeleted(world, 'web', 'db', nowMs).writes).toEqual([]);
    world.apply(settleDeleted(world, 'web', 'db', nowMs + limits.deletedSecretMs).writes);
    expect([...world.records.keys()].filter((key) => key.startsWith('secret'))).toEqual([]);
  });

  it('is refused until a job has finished', () => {
    const world = newWorld();
    world.do(set('a'));
    world.do({ ...deploy, mode: 'job', spec });
    expect(world.ask(remove)).toMatchObject({ code: 'conflict' });
    for (const { key } of world.list('runs/')) world.change(key, { state: 'succeeded' });
    expect(world.ask(remove).ok).toBe(true);
  });
});

describe('a reference to a secret', () => {
  it.each([
    ['db', { name: 'db' }],
    ['db,env=A:b', { name: 'db', env: 'A:b' }],
    ['source=a.key,target=/k,uid=1,gid=0,mode=400', { name: 'a.key', target: '/k', uid: 1, gid: 0, mode: '0400' }],
    ...['', '..', 'a/b', 'a=b', 'a,', 'a,env=', 'a,uid=x', 'a,mode=4755', 'a,x=1'].map((text) => [text, undefined]),
  ] as [string, object | undefined][])('parses %j', (text, expected) => {
    const ref = parseSecretRef(text);
    expect(ref).toEqual(expected);
    if (ref !== undefined) expect(parseSecretRef(writeSecretRef(ref))).toEqual(ref);
  });

  it.each<[Partial<VersionSpec>, string[]]>([
    [{ secrets: [{ name: 'a' }, { name: 'a', env: 'A' }], tmpfs: ['/run'] }, []],
    [{ secrets: [{ name: 'a' }, { name: 'b', target: 'a' }] }, ['/spec/secrets/1/target']],
    [{ secrets: [{ name: 'a', target: '../a' }] }, ['/spec/secrets/0/target']],
    [{ secrets: [{ name: 'a', target: '/proc/a' }] }, ['/spec/secrets/0/target']],
    [{ secrets: [{ name: 'a', target: '/a' }], files: [{ path: '/a', content: '' }] }, ['/spec/secrets/0/target']],
    [{ secrets: [{ name: 'a', env: 'A', mode: '0400' }] }, ['/spec/secrets/0/env']],
    [{ secrets: [{ name: 'a', env: 'A' }], env: { A: '' } }, ['/spec/secrets/0/env']],
  ])('is validated in %j', (spec, pointers) => {
    expect(validateSpec({ image: 'nginx', ...spec }, undefined).map(({ pointer }) => pointer)).toEqual(pointers);
  });
});
