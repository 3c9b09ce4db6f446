import { expect, it } from 'vitest';
import type { EngineContainer } from '../../../../agent/foundation/docker/engine.ts';
import type { ContainerIdentity } from '../../../../agent/workloads/runtime/core/container.ts';
import {
  decodeAddresses,
  encodeLabels,
  extraLabels,
  extraOf,
  labelKeys,
} from '../../../../agent/workloads/runtime/labels.ts';
import type { MeshId } from '../../../../protocol/ids.ts';

const meshId = 'mesh' as MeshId;
const identity = { containerId: 'ct_01MAV8GQWQ00Z8F84J0YC8X8EB', spec: { image: 'a' } } as ContainerIdentity;

it("ignores Shoal's labels that a container inherits from its image", () => {
  const ofImage = Object.fromEntries(Object.values(labelKeys).map((key) => [key, '10.208.0.2']));
  const created = (labels: Record<string, string>) => ({ labels: { ...ofImage, ...labels } }) as EngineContainer;
  const main = created(encodeLabels(identity, meshId));
  expect(Object.values(main.labels)).not.toContain('10.208.0.2');
  expect(extraOf(main, meshId)).toBeUndefined();
  expect(decodeAddresses(main)).toEqual({});
  expect(decodeAddresses(created(extraLabels(identity, 'proxy', meshId)))).toEqual({});
});
