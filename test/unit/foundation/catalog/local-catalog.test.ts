import { describe, expect, it } from 'vitest';
import { idempotencyRecords } from '../../../../agent/foundation/catalog/records.ts';
import { evictionRecords } from '../../../../agent/foundation/hosts/records.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { CatalogMember, hostIdOf } from '../../../framework/catalog-member.ts';

const stack = { id: 'team', name: 'team', createdAt: '2030-01-01T00:00:00Z' };

describe('LocalCatalog', () => {
  it('reads back what was written, with a new revision after each write', async () => {
    const { catalog, put } = bound(new CatalogMember());
    await put(stackRecords.key('team'), stack);
    const first = catalog.get(stackRecords.key('team'));
    expect(first?.value).toEqual(stack);
    await put(stackRecords.key('team'), { ...stack, description: 'us' });
    expect(catalog.get(stackRecords.key('team'))?.revision).not.toBe(first?.revision);
    expect(catalog.list(stackRecords.prefix())).toHaveLength(1);
  });

  it('keeps fields that this version does not know', async () => {
    const { catalog, receive } = bound(new CatalogMember());
    await receive(stackRecords.key('team'), { ...stack, colour: 'green' });
    expect(catalog.get(stackRecords.key('team'))?.value).toMatchObject({ colour: 'green' });
  });

  it.each([
    { name: 'a value of another shape', key: stackRecords.key('team'), value: { name: 7 } },
    {
      name: 'a value that belongs under another key',
      key: stackRecords.key('team'),
      value: { ...stack, id: 'other', name: 'other' },
    },
  ])('never takes $name for an absent record', async ({ key, value }) => {
    const member = new CatalogMember();
    const { catalog } = member;
    await member.receive(key, value);
    const waits = expect.objectContaining({ code: 'record-unreadable', message: expect.stringContaining(key) });
    expect(catalog.read(key)).toMatchObject({ state: 'unreadable', key });
    expect(() => catalog.get(key)).toThrow(waits);
    expect(() => catalog.list(stackRecords.prefix())).toThrow(waits);
    expect(catalog.listReadable(stackRecords.prefix())).toEqual([]);
    for (const written of [stack, undefined]) expect(() => catalog.draft([{ key, value: written }])).toThrow(waits);
    expect(catalog.record(key)?.value).toBe(JSON.stringify(value));
    expect(catalog.unreadable()).toMatchObject([{ key }]);
    expect(member.logged).toEqual(['a catalog record cannot be read']);

    await catalog.commit(catalog.draft([{ key, value: undefined, replacesUnreadable: true }]));
    expect([catalog.read(key), catalog.unreadable()]).toEqual([{ state: 'absent' }, []]);
  });

  it('finds an unreadable record that nothing has read, but none of a kind that only a newer member knows', async () => {
    const { catalog, receive } = bound(new CatalogMember());
    await receive(stackRecords.key('before'), { name: 7 });
    await receive('stars/sirius', { name: 'sirius' });
    expect(catalog.unreadable().map(({ key }) => key)).toEqual(['stacks/before']);
    await receive(stackRecords.key('after'), { name: 7 });
    expect(catalog.unreadable().map(({ key }) => key)).toEqual(['stacks/after', 'stacks/before']);
  });

  it('accepts an eviction record with any content', async () => {
    const { catalog, receive } = bound(new CatalogMember());
    await receive(evictionRecords.key(hostIdOf('bad')), { nonsense: true });
    expect(catalog.get(evictionRecords.key(hostIdOf('bad')))).toBeDefined();
  });

  it('refuses to write an invalid value', () => {
    const { catalog } = new CatalogMember();
    const write = () => catalog.draft([{ key: stackRecords.key('team'), value: { name: 7 } }]);
    expect(write).toThrow(expect.objectContaining({ code: 'invalid-request' }));
  });

  it('refuses an oversized value with the code too-large', () => {
    const { catalog } = new CatalogMember();
    const large = { requestHash: 'x', result: { body: 'x'.repeat(300_000), replayed: false }, keys: [] };
    const write = () => catalog.draft([{ key: idempotencyRecords.key('admin', 'k'), value: large }]);
    expect(write).toThrow(expect.objectContaining({ code: 'too-large' }));
  });

  it('notifies listeners of changed keys until they unsubscribe', async () => {
    const { catalog, put } = bound(new CatalogMember());
    const heard: string[] = [];
    const stop = catalog.onChange((changed) => heard.push(...changed));
    await put(stackRecords.key('team'), stack);
    stop();
    await put(stackRecords.key('team'), undefined);
    expect(heard).toEqual([stackRecords.key('team')]);
  });
});

/** Returns the member's methods, bound so that they can be destructured. */
const bound = (member: CatalogMember) => ({
  catalog: member.catalog,
  put: (key: string, value: object | undefined) => member.put(key, value),
  receive: (key: string, value: object) => member.receive(key, value),
});
