import { mock } from 'node:test';
import { Calls } from '../../agent/foundation/mesh/calls.ts';
import type { BodyCodec } from '../../agent/foundation/mesh/codec/body.ts';
import { bodyFingerprint } from './formats.ts';
import { MemoryMesh } from './memory-mesh.ts';

/** Starts a simulated member and worker, and returns the codecs of all that they serve, by `METHOD request` and `METHOD response`. */
export async function servedBodies(): Promise<ReadonlyMap<string, BodyCodec<unknown>>> {
  const [calls, streams] = [mock.method(Calls.prototype, 'serve'), mock.method(Calls.prototype, 'serveStream')];
  try {
    (await MemoryMesh.start({ hosts: 2, workers: [2] })).stop();
    const all = [...calls.mock.calls, ...streams.mock.calls];
    return new Map([
      ...all.map(({ arguments: [call] }) => [`${call.method} request`, call.request] as const),
      ...calls.mock.calls.map(({ arguments: [call] }) => [`${call.method} response`, call.response] as const),
    ]);
  } finally {
    mock.reset();
  }
}

/** Returns the fingerprint of each JSON body. */
export const fingerprintsOf = (bodies: ReadonlyMap<string, BodyCodec<unknown>>, features: readonly string[]) =>
  Object.fromEntries([...bodies].map(([name, { schema }]) => [name, schema && bodyFingerprint(schema, features)]));
