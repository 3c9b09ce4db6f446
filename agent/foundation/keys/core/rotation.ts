import type { MeshKeyRecord } from '../../../../protocol/schemas/foundation/mesh-key.ts';
import { KeyRotationInput } from '../../../../protocol/schemas/foundation/mesh-key.ts';
import { compareText } from '../../lib/core/order.ts';
import { operationType } from '../../operations/core/operation-type.ts';

const shortIdOf = (hostId: string): string => hostId.slice(-16);

export const keyRotation = operationType('key-rotation', KeyRotationInput);

/** Returns the key for new values: the latest of those that the most evicted hosts lack. */
export const currentKey = (keys: readonly MeshKeyRecord[]): MeshKeyRecord | undefined =>
  keys.toSorted(
    (a, b) =>
      b.excluded.length - a.excluded.length ||
      b.generation - a.generation ||
      compareText(b.createdAt, a.createdAt) ||
      compareText(a.id, b.id),
  )[0];

export const isExcluded = (key: MeshKeyRecord | undefined, hostId: string): boolean =>
  key?.excluded.includes(shortIdOf(hostId)) === true;

/** Returns the fields that make a new key the current one. */
export const successorOf = (keys: readonly MeshKeyRecord[], evicted: readonly string[]) => ({
  generation: Math.max(0, ...keys.map(({ generation }) => generation)) + 1,
  excluded: [...new Set([...keys.flatMap(({ excluded }) => excluded), ...evicted.map(shortIdOf)])],
});

/** Checks whether concurrent rotations excluded different hosts, so that none of their keys is safe from all of them. */
export const needsAnotherRotation = (keys: readonly MeshKeyRecord[]): boolean =>
  successorOf(keys, []).excluded.length > (currentKey(keys)?.excluded.length ?? 0);
