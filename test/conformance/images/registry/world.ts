import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { type Log, silentLog } from '../../../../agent/foundation/lib/log.ts';
import { FakeBlobStore } from '../../../../agent/images/blobs/blob-store/blob-store-fake.ts';
import {
  createRegistry,
  type ListenOptions,
  type Registry,
} from '../../../../agent/images/registry/server/registry.ts';
import { RegistryClient } from './client.ts';
import { FakeRegistryBackend } from './registry-backend-fake.ts';

const LOOPBACK = '127.0.0.1';
const QUOTA_BYTES = 512 * 1024 * 1024;

/** A registry on loopback with a fake backend and a fake store. */
export interface MemoryWorld {
  readonly backend: FakeRegistryBackend;
  readonly store: FakeBlobStore;
  readonly clock: FakeClock;
  readonly registry: Registry;
  readonly baseUrl: string;
  readonly client: RegistryClient;
  /** The messages logged at error level. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  dispose(): Promise<void>;
}

export async function memoryWorld(options: Partial<ListenOptions> = {}): Promise<MemoryWorld> {
  const clock = new FakeClock();
  const store = new FakeBlobStore({ clock, quotaBytes: QUOTA_BYTES });
  const backend = new FakeRegistryBackend(store);
  const errors: string[] = [];
  const warnings: string[] = [];
  const log: Log = {
    ...silentLog,
    error: (_fields, message) => void errors.push(message),
    warn: (_fields, message) => void warnings.push(message),
  };
  const registry = createRegistry({ backend, store, clock, log });
  const { port } = await registry.listen({ address: LOOPBACK, port: 0, role: 'registry', ...options });
  const baseUrl = `${options.tls === undefined ? 'http' : 'https'}://${LOOPBACK}:${port}`;
  const client = new RegistryClient(baseUrl);
  return { backend, store, clock, registry, baseUrl, client, errors, warnings, dispose: () => registry.close() };
}
