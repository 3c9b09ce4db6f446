import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { CatalogRecords } from '../catalog/record-body.ts';
import type { EventsServices } from '../events/index.ts';
import type { Calls } from '../mesh/calls.ts';
import { summaryOf } from '../mesh/core/sync/respond.ts';
import { defineCall, noBody, rawBytes } from '../mesh/define-call.ts';
import type { MeshModuleDeps, MeshServices } from '../mesh/index.ts';
import { readRecordPage } from '../mesh/mesh-disk.ts';
import type { Store } from '../mesh/store.ts';
import type { PeerAddresses } from '../mesh/transport.ts';
import { WorkerMesh } from '../mesh/worker/worker-mesh.ts';
import { directAddresses } from './core/host-addresses.ts';
import type { MeshView } from './mesh-view.ts';

export const Addresses = Type.Array(Type.String({ maxLength: 512 }), { maxItems: limits.addresses });
/** Generous, because a busy peer must not let a clone start. A peer that is down fails sooner, at the TCP connect timeout. */
const timeoutMs = 10_000;
export const addressesCall = defineCall('recovery.addresses', { request: noBody, response: Addresses, timeoutMs });
export const duplicateCall = defineCall('recovery.duplicate', { request: noBody, response: noBody, timeoutMs });
/** Returns the page of the catalog that follows a key. */
export const pageCall = defineCall('recovery.catalog', { request: rawBytes, response: CatalogRecords, timeoutMs });

type RecoveryDeps = MeshModuleDeps &
  MeshServices &
  EventsServices & { readonly view: MeshView; readonly store: Store; readonly calls: Calls };

/** Helps hosts that were cloned, changed their address or lost their database. The daemon makes these calls at startup. */
export class RecoveryService {
  readonly #deps: RecoveryDeps;

  constructor(deps: RecoveryDeps) {
    this.#deps = deps;
    const { calls, mesh, store, view, events } = deps;
    calls.serve(addressesCall, (_, { from }) => this.#lastAddressesOf(from));
    calls.serve(duplicateCall, (_, { from }) => {
      const message = msg('recovery.event-duplicate', { host: view.nameOf(from) });
      events.record({ kind: 'host.twin', message, host: from });
    });
    calls.serve(pageCall, (afterKey) => {
      if (!mesh.hasCaughtUpOnce() || mesh.isDiskFailing()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
      return readRecordPage(store, new TextDecoder().decode(afterKey));
    });
  }

  /** Returns the last known addresses of all members, including this one. */
  members(): PeerAddresses[] {
    const { view, mesh, transport } = this.#deps;
    if (mesh instanceof WorkerMesh)
      return [transport.hostId, ...mesh.peers()].map((hostId) => ({
        hostId,
        addresses: mesh.admission.addressesOf(hostId).slice(0, limits.addresses),
      }));
    return view.memberIds().map((hostId) => {
      const own = this.#lastAddressesOf(hostId);
      const direct = directAddresses(view.reachabilityOf(hostId), own, transport.hostId);
      return { hostId, addresses: hostId === transport.hostId ? own : direct.slice(0, limits.addresses) };
    });
  }

  /** Contacts a member at a new address. Returns true if that is unnecessary, because the member is already alive. */
  reconnect(hostId: HostId, address: string): boolean {
    const { view, mesh, disk, transport } = this.#deps;
    if (mesh instanceof WorkerMesh) {
      if (mesh.admission.isMember(hostId)) disk.addresses.learn(hostId, [address]);
      return mesh.admission.isMember(hostId);
    }
    if (!view.isMember(hostId)) return false;
    if (isAlive(mesh.status(hostId).status)) return true;
    disk.addresses.learn(hostId, [address]);
    // Anti-entropy then exchanges host records, which have the addresses of the other members.
    transport.send(hostId, summaryOf(mesh.state.view, false));
    return false;
  }

  #lastAddressesOf(hostId: HostId): string[] {
    const { transport, disk, view } = this.#deps;
    const last = hostId === transport.hostId ? transport.addresses() : disk.addresses.of(hostId);
    return (last.length > 0 ? last : view.addressesOf(hostId)).slice(0, limits.addresses);
  }
}
