import Type from 'typebox';
import { describe, expect, it } from 'vitest';
import { recordKinds } from '../../../../agent/daemon/modules.ts';
import { catalogViewOf } from '../../../../agent/foundation/catalog/catalog.ts';
import { deletedOf } from '../../../../agent/foundation/catalog/core/deleted-records.ts';
import { type AnyRecordKind, historyOf } from '../../../../agent/foundation/catalog/core/record-kind.ts';
import { mapStackFields, stackFieldsOf } from '../../../../agent/foundation/catalog/core/stack-fields.ts';
import { stackIdOf, stackNameOf } from '../../../../agent/foundation/catalog/core/stack-id.ts';
import { eventRecords } from '../../../../agent/foundation/events/records.ts';
import { accountOf } from '../../../../agent/tenancy/quotas/shares/core/accounts.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { secretRecords } from '../../../../agent/workloads/secrets/records.ts';
import { newId } from '../../../../protocol/ids.ts';
import { Name } from '../../../../protocol/schemas/foundation/common.ts';
import { CatalogMember } from '../../../framework/catalog-member.ts';

const createdAt = '2030-01-01T00:00:00Z';
const stackOf = (id: string, name: string) => ({ id, name, createdAt });
const secretOf = (stack: string) => ({ stack, name: 'key', createdAt });

/** Returns a member with the stack `shop` and its secret. */
async function withShop() {
  const member = new CatalogMember();
  await member.put(stackRecords.key('shop'), stackOf('shop', 'shop'));
  await member.put(secretRecords.key('shop', 'key'), secretOf('shop'));
  const rename = () => member.put(stackRecords.key('shop'), stackOf('shop', 'store'));
  return { member, catalog: member.catalog, rename };
}

async function receiveEvent(member: CatalogMember, stack: string) {
  const id = newId('event', member.clock.nowMs(), () => 0);
  await member.receive(eventRecords.key(id), { id, at: createdAt, kind: 'test', message: '', source: 'h1', stack });
  return eventRecords.key(id);
}

describe('a catalog with a renamed stack', () => {
  it('reports the old and the new keys, and the records that name the stack', async () => {
    const { member, catalog, rename } = await withShop();
    await member.put(secretRecords.key('other', 'key'), secretOf('other'));
    const event = await receiveEvent(member, 'shop');
    const heard: string[] = [];
    catalog.onChange((keys) => heard.push(...keys));
    await rename();
    expect(heard.sort()).toEqual([event, 'secrets/shop/key', 'secrets/store/key', 'stacks/shop', 'stacks/store']);
    expect(catalog.get(event)?.value.stack).toBe('store');
  });

  it('stores IDs, and lists by name', async () => {
    const { member, catalog, rename } = await withShop();
    await rename();
    const view = catalogViewOf(catalog);
    await member.put(stackRecords.key('shop'), stackOf(stackIdOf(view, 'shop'), 'shop'));
    await member.put(secretRecords.key('shop', 'key'), secretOf('shop'));
    expect(member.committed.at(-1)).toMatchObject({
      key: 'secrets/shop.2/key',
      value: JSON.stringify(secretOf('shop.2')),
    });
    expect(catalog.list(secretRecords.prefix())).toMatchObject([
      { key: 'secrets/shop/key', value: secretOf('shop') },
      { key: 'secrets/store/key', value: secretOf('store') },
    ]);
    expect(['shop', 'shop.2'].map((id) => stackNameOf(view, id))).toEqual(['store', 'shop']);
  });

  it('finds deleted values and lost versions under the new name', async () => {
    const { member, catalog, rename } = await withShop();
    await member.receive(stackRecords.key('shop'), { ...stackOf('shop', 'shop'), description: 'concurrent' });
    await member.clock.advance(1);
    await rename();
    expect(catalog.list(historyOf(stackRecords.key('store')))).toMatchObject([{ value: { name: 'store' } }]);
    await member.put(stackRecords.key('shop'), stackOf('shop.2', 'shop'));
    await member.put(stackRecords.key('shop'), undefined);
    expect(catalog.list(deletedOf(stackRecords.key('shop')))).toMatchObject([{ value: { id: 'shop.2' } }]);
    expect(catalog.list(deletedOf(stackRecords.key('store')))).toEqual([]);
  });

  it('keeps a rename that has lost against a later write, and reads a lost version that has a former name', async () => {
    const { member, catalog } = await withShop();
    const renamed = (name: string, atMs: number) => ({ ...stackOf('shop', name), lastRename: { name, atMs } });
    await member.receive(stackRecords.key('shop'), renamed('store', 1));
    await member.clock.advance(1);
    await member.receive(stackRecords.key('shop'), stackOf('shop', 'shop'));
    expect(catalog.keys(stackRecords.prefix())).toEqual(['stacks/store']);
    await member.clock.advance(1);
    await member.put(stackRecords.key('store'), renamed('shop', 2));
    expect(catalog.list(historyOf(stackRecords.key('shop'))).map(({ value }) => value.lastRename?.name)).toContain(
      'store',
    );
  });

  it('refuses to change an ID', async () => {
    const { catalog } = await withShop();
    const copy = () => catalog.draft([{ key: stackRecords.key('copy'), value: stackOf('shop', 'copy') }]);
    expect(copy).toThrow(expect.objectContaining({ code: 'invalid-request' }));
  });

  it('hides the records of a later stack with the old name until the rename arrives', async () => {
    const { member, catalog, rename } = await withShop();
    await member.receive('secrets/shop.2/key', secretOf('shop.2'));
    const event = await receiveEvent(member, 'shop.2');
    expect([catalog.list(secretRecords.prefix()).length, catalog.get(event)?.value.stack]).toEqual([1, 'shop']);
    await rename();
    expect([catalog.list(secretRecords.prefix()).length, catalog.unreadable()]).toEqual([2, []]);
  });

  it('keeps both stacks if a partition gave them one name', async () => {
    const { member, catalog, rename } = await withShop();
    await rename();
    await member.receive(stackRecords.key('store'), stackOf('store', 'store'));
    const [kept, other] = catalog.list(stackRecords.prefix()).map(({ value }) => value);
    expect([kept, other]).toEqual([stackOf('store', 'store'), stackOf('shop', expect.stringMatching(/^store-\w{8}$/))]);
    expect(catalog.list(secretRecords.prefix())).toMatchObject([{ value: { stack: other?.name } }]);
  });
});

describe('the declarations', () => {
  it("never take a user's data for a stack", () => {
    const schema = Type.Object({
      env: Type.Record(Type.String(), Name),
      uses: Type.Array(Type.Object({ stack: Name })),
    });
    const mapped = mapStackFields(schema, { env: { stack: 'a' }, uses: [{ stack: 'a' }] }, () => 'b');
    expect(mapped).toEqual({ env: { stack: 'a' }, uses: [{ stack: 'b' }] });
  });

  /** Checks whether a kind's key depends on a stack in its value, or its records are charged to the stack in their key. */
  function hasStackInKey(kind: AnyRecordKind): boolean {
    let isRead = false;
    const get = (_: object, field: string | symbol) => {
      isRead ||= field === 'stack';
      return 'x';
    };
    kind.belongsAt('', new Proxy({}, { get }), String);
    return isRead || accountOf(`${kind.name}/shop/web`, () => ({})) === 'stack/shop';
  }

  it('mark each record kind whose key has a stack', () => {
    const kinds = recordKinds.filter(({ name }) => !name.startsWith('deleted/'));
    expect(kinds.filter((kind) => hasStackInKey(kind) !== kind.isPerStack).map(({ name }) => name)).toEqual([]);
  });

  it('mark these fields, which name a stack but are not called `stack`', () => {
    const marked = recordKinds.flatMap(({ name, schema }) =>
      stackFieldsOf(schema).flatMap((path) => (path.at(-1) === 'stack' ? [] : `${name} ${path.join('.')}`)),
    );
    expect(marked.filter((field) => !field.startsWith('deleted/')).sort()).toEqual([
      'builds source.parentStack',
      'gitstacks pin.parent',
      'routes previewOf',
      'stacks fork.source',
      'stacks preview.parent',
    ]);
  });
});
