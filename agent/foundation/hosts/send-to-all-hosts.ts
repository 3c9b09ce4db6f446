import type { HostId } from '../../../protocol/ids.ts';
import type { Catalog } from '../catalog/catalog.ts';
import { storeCall } from '../catalog/replicator.ts';
import { Limiter } from '../lib/limiter.ts';
import type { Calls } from '../mesh/calls.ts';
import type { MeshView } from './mesh-view.ts';

const CALLS_AT_ONCE = 64;

interface SendDeps {
  readonly hostId: HostId;
  readonly catalog: Pick<Catalog, 'record'>;
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'aliveIds'>;
}

/** Sends records that hosts read from their own catalog when they create a container. Gossip covers those that do not respond. */
export async function sendToAllHosts(
  { catalog, calls, view, hostId }: SendDeps,
  keys: string | readonly string[],
  { signal }: { readonly signal: AbortSignal },
): Promise<void> {
  const records = [keys].flat().flatMap((key) => catalog.record(key) ?? []);
  if (records.length === 0) return;
  const limiter = new Limiter(CALLS_AT_ONCE);
  const others = view.aliveIds().filter((id) => id !== hostId);
  await Promise.all(others.map((id) => limiter.run(() => calls.tryCall(id, storeCall, records, { signal }))));
}
