import type { Socket } from 'node:net';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { type Log, silentLog } from '../../../../agent/foundation/lib/log.ts';
import type { TlsKeyPair } from '../../../../agent/foundation/lib/tls-source.ts';
import { FakeBlobStore } from '../../../../agent/images/blobs/blob-store/blob-store-fake.ts';
import { createRegistry } from '../../../../agent/images/registry/server/registry.ts';
import type { Role } from '../../../../agent/images/registry/server/route.ts';
import { listen } from '../../../../agent/images/registry/thread/listen.ts';
import { RegistryClient } from './client.ts';
import { FakeRegistryBackend } from './registry-backend-fake.ts';

const LOOPBACK = '127.0.0.1';
const QUOTA_BYTES = 512 * 1024 * 1024;

interface ListenOptions {
  readonly role?: Role;
  readonly tls?: TlsKeyPair;
}

/** A registry on loopback with a fake backend and a fake store. */
export interface MemoryWorld {
  readonly backend: FakeRegistryBackend;
  readonly store: FakeBlobStore;
  readonly clock: FakeClock;
  /** Opens another listener, and returns its port. */
  listen(options: ListenOptions): Promise<number>;
  readonly baseUrl: string;
  readonly client: RegistryClient;
  /** The messages logged at error level. */
  readonly errors: readonly string[];
  readonly warnings: readonly string[];
  dispose(): Promise<void>;
}

export async function memoryWorld(options: ListenOptions = {}): Promise<MemoryWorld> {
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
  const opened = new DisposableStack();
  opened.defer(() => registry.close());
  const open = async ({ role = 'registry', tls }: ListenOptions) => {
    const take = registry.addServer(role, tls && { certificates: async () => ({ host: tls }) });
    // The move to the image thread would resume the connection. TLS does so itself.
    const accept = (socket: Socket) => take(tls ? socket : socket.resume());
    return opened.use(await listen(tls ? 'secure' : 'registry', { address: LOOPBACK, port: 0 }, accept, log)).at.port;
  };
  const port = await open(options);
  const baseUrl = `${options.tls === undefined ? 'http' : 'https'}://${LOOPBACK}:${port}`;
  const client = new RegistryClient(baseUrl);
  return {
    backend,
    store,
    clock,
    listen: open,
    baseUrl,
    client,
    errors,
    warnings,
    dispose: async () => opened.dispose(),
  };
}
