import { afterAll, beforeAll, expect, it } from 'vitest';
import { MemoryMesh } from '../../framework/memory-mesh.ts';

let mesh: MemoryMesh;
const W = 4;
const statusOn = (number: number) => mesh.host(number).services.view.host(mesh.host(W).id)?.status;

beforeAll(async () => {
  mesh = await MemoryMesh.start({ hosts: 4, workers: [W], latencyMs: 1 });
});
afterAll(() => mesh.stop());

it('shows a worker as alive on every member', async () => {
  expect([1, 2, 3].map(statusOn)).toEqual(['alive', 'alive', 'alive']);
  expect(mesh.host(3).services.view.recordOf(mesh.host(W).id)?.engine.state).toBe('ready');
});
