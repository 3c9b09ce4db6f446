import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { WithExtensions } from '../lib/extensions.ts';
import { lastCopies } from './extension-points.ts';
import type { MeshView } from './mesh-view.ts';

/**
 * Checks that the mesh loses no data with a host. It looks at the copies that exist now, because a drain proves too little: it may have
 * left volumes behind or reached its deadline, and the hosts that took its data may have failed since.
 *
 * @throws ShoalError conflict, which names the data and says how to keep it
 */
export async function requireNoLastCopies(
  { view, extensions }: WithExtensions & { readonly view: MeshView },
  hostId: HostId,
  signal: AbortSignal,
): Promise<void> {
  const host = view.host(hostId);
  // The command itself refuses an unknown host, and the last member.
  if (host === undefined || view.memberIds().every((id) => id === hostId)) return;
  const found = (await Promise.all(extensions.all(lastCopies).map((find) => find(hostId, signal)))).flat();
  if (found.length === 0) return;
  const lines = [msg('hosts.has-last-copies', { host: host.name }), ...found];
  throw new ShoalError('conflict', msg('common.lines', { lines }));
}
