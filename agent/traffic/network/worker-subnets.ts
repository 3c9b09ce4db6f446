import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { SubnetRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { subnetRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, NoFields, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import { hasTunnel, type SubnetAllocator, type TunnelSettings } from './subnet-allocator.ts';

/** Each change makes every member configure its tunnel again, so a worker gets at most one in this time. */
const CHANGE_EVERY_MS = 4_000;

const subnetCall = defineCall('network.subnet', {
  request: Type.Pick(SubnetRecord, ['publicKey', 'port', 'mtu']),
  response: NoFields,
  timeoutMs: QUERY_MS,
});

export interface WorkerSubnetsDeps {
  readonly hostId: HostId;
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'abilitiesOf' | 'stewardOf'>;
  readonly subnets: SubnetAllocator;
  readonly clock: Clock;
}

/** Lets a member allocate the subnet of a worker. The worker supplies only the settings of its tunnel. */
export class WorkerSubnets {
  readonly #deps: WorkerSubnetsDeps;
  readonly #changedAtMs = new Map<HostId, number>();
  #asking: Promise<unknown> | undefined;

  constructor(deps: WorkerSubnetsDeps) {
    this.#deps = deps;
    const { hostId, calls, view, subnets } = deps;
    calls.serve(subnetCall, (tunnel, { from }) => this.#allocate(from, tunnel), {
      allowWorker: ({ publicKey }, from) =>
        view.abilitiesOf(hostId).hasCatalog &&
        subnets.all().every((other) => other.publicKey !== publicKey || other.hostId === from),
    });
  }

  /**
   * Returns this host's allocation. A worker that has one does not wait for a change, so its containers also start while it is cut off.
   *
   * @throws ShoalError if it has none yet
   */
  async ensure(tunnel: TunnelSettings): Promise<SubnetRecord> {
    const { hostId, calls, view, subnets } = this.#deps;
    if (view.abilitiesOf(hostId).hasCatalog) return subnets.ensure(hostId, tunnel);
    const own = subnets.heldBy(hostId);
    const uplink = view.stewardOf(subnetRecords.key(hostId));
    if (own === undefined) {
      if (uplink !== undefined) await calls.call(uplink, subnetCall, tunnel);
      throw new ShoalError('not-ready', msg('network.no-subnet-yet'));
    }
    if (uplink !== undefined && !hasTunnel(own, tunnel))
      this.#asking ??= calls.tryCall(uplink, subnetCall, tunnel).finally(() => {
        this.#asking = undefined;
      });
    return { ...own, ...tunnel };
  }

  /** A request that comes too soon changes nothing. The worker repeats it until its view has the result. */
  async #allocate(hostId: HostId, { publicKey, port, mtu }: TunnelSettings): Promise<object> {
    const { subnets, clock } = this.#deps;
    const nowMs = clock.monotonicMs();
    for (const [id, atMs] of this.#changedAtMs) if (nowMs - atMs >= CHANGE_EVERY_MS) this.#changedAtMs.delete(id);
    if (this.#changedAtMs.has(hostId)) return {};
    if (subnets.heldBy(hostId) !== undefined) this.#changedAtMs.set(hostId, nowMs);
    await subnets.ensure(hostId, { publicKey, port, mtu });
    return {};
  }
}
