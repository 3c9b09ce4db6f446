import assert from 'node:assert';
import { recordKinds } from '../../../../../agent/daemon/modules.ts';
import { type AnyRecordKind, mostSpecificFirst } from '../../../../../agent/foundation/catalog/core/record-kind.ts';
import { createRecordValidator } from '../../../../../agent/foundation/catalog/record-validator.ts';
import { formatHlc, hlcMs } from '../../../../../agent/foundation/mesh/core/records/hlc.ts';
import type { MemoryMesh } from '../../../../framework/memory-mesh.ts';

const validate = createRecordValidator(recordKinds);
const kindsInOrder = mostSpecificFirst(recordKinds);

/** Stores a value as a member with another build would, without any check. */
export async function storeRaw(mesh: MemoryMesh, key: string, value: string): Promise<void> {
  const { id: author, services } = mesh.host(1);
  const before = services.catalog.record(key);
  const ms = Math.max(Math.ceil(mesh.clock.nowMs()), before ? hlcMs(before.hlc) + 1 : 0);
  const hlc = formatHlc({ ms, counter: 255, author });
  const ancestors = before ? [before.hlc, ...before.ancestors].slice(0, 8) : [];
  await services.catalog.commit([{ key, hlc, author, deleted: false, value, ancestors }]);
}

/** Returns a value that tells nothing, and that the schema of a key refuses. Undefined if it accepts every value. */
export function unreadableValueAt(key: string, { schema }: AnyRecordKind): string | undefined {
  const [field = 'field'] = Object.keys(Reflect.get(schema, 'properties') ?? {});
  const value = [{ other: 'shape' }, { [field]: [null] }].find((each) => validate(key, each) !== undefined);
  return value && JSON.stringify(value);
}

/** The records that the test takes if a kind has several, best first. The bystanders' own are never taken. */
const PREFERRED = [/routes\/shop\/web/, /shop\/(store|data)/, /stack\/shop/, /shop/, /\b(red|ann|dan)\b/, /blog/];

/**
 * Chooses a record of a kind. For a kind that the mesh does not use, it is a new key.
 *
 * @param wanted a part of the key, or the name of the host whose ID is in it
 */
export function chooseKey(mesh: MemoryMesh, kind: AnyRecordKind, wanted?: string): string {
  if (kind.owns(kind.name)) return kind.name;
  const { catalog } = mesh.host(1).services;
  const rankOf = (key: string): number => {
    const text = `${key} ${catalog.record(key)?.value}`;
    if (wanted && key.includes(mesh.hosts.find(({ name }) => name === wanted)?.id ?? wanted)) return -3;
    if (key.startsWith('routes/') && text.includes('/admin')) return -2;
    if (key.endsWith(mesh.host(2).id)) return -1;
    const rank = PREFERRED.findIndex((pattern) => pattern.test(key));
    return rank < 0 ? PREFERRED.length : rank;
  };
  const isOfBystander = (key: string): boolean =>
    /\b(other|blue|cat|base|example\.org)\b/.test(key) ||
    (/^(accesstokens|passwords|removedusers|sessionorigins|lastsignins|tokenuses)\//.test(key) &&
      /"(cat|admin)"/.test(catalog.record(key)?.value?.replace(/"createdBy":"\w+"/, '') ?? ''));
  const [key = `${kind.name}/shop/unused`] = catalog
    .keys(`${kind.name}/` as never)
    .filter((each) => kindsInOrder.find((other) => other.owns(each)) === kind && !isOfBystander(each))
    .toSorted((a, b) => rankOf(a) - rankOf(b));
  assert(kind.owns(key));
  return key;
}
