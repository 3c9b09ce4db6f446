import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { msg } from '../../protocol/messages/message.ts';
import { encodeJson, encodeRecords } from '../catalog/record-body.ts';
import type { EventsServices } from '../events/index.ts';
import { summaryOf } from '../mesh/core/sync/respond.ts';
import type { MeshModuleDeps, MeshServices } from '../mesh/index.ts';
import { readRecordPage } from '../mesh/mesh-disk.ts';
import type { Store } from '../mesh/store.ts';
import type { PeerAddresses } from '../mesh/transport.ts';
import type { MeshView } from './mesh-view.ts';

type RecoveryDeps = MeshModuleDeps & MeshServices & EventsServices & { readonly view: MeshView; readonly store: Store };

/** Helps hosts that were cloned, changed their address or lost their database. The daemon makes these calls at startup. */
export class RecoveryService {
  readonly #deps: RecoveryDeps;

  constructor(deps: RecoveryDeps) {
    this.#deps = deps;
    const { transport, mesh, store, view, events } = deps;
    transport.handle('recovery.addresses', async (from) => encodeJson(this.#lastAddressesOf(from)));
    transport.handle('recovery.duplicate', async (from) => {
      const message = msg('recovery.event-duplicate', { host: view.nameOf(from) });
      events.record({ kind: 'host.twin', message, host: from });
      return new Uint8Array();
    });
    transport.handle('recovery.catalog', async (_from, afterKey) => {
      if (!mesh.isCaughtUp() || mesh.isDiskFailing()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
      return encodeRecords(await readRecordPage(store, new TextDecoder().decode(afterKey)));
    });
  }

  /** Returns the last known addresses of all members, including this one. */
  members(): PeerAddresses[] {
    return this.#deps.view.memberIds().map((hostId) => ({ hostId, addresses: this.#lastAddressesOf(hostId) }));
  }

  /** Contacts a member at a new address. Returns true if that is unnecessary, because the member is already alive. */
  reconnect(hostId: HostId, address: string): boolean {
    const { view, mesh, disk, transport } = this.#deps;
    if (!view.isMember(hostId)) return false;
    if (mesh.status(hostId).status === 'alive') return true;
    disk.addresses.learn(hostId, [address]);
    // Anti-entropy then exchanges host records, which have the addresses of the other members.
    transport.send(hostId, summaryOf(mesh.state.view, false));
    return false;
  }

  #lastAddressesOf(hostId: HostId): readonly string[] {
    const { transport, disk, view } = this.#deps;
    const last = hostId === transport.hostId ? transport.addresses() : disk.addresses.of(hostId);
    return (last.length > 0 ? last : view.addressesOf(hostId)).slice(0, limits.addresses);
  }
}
