import { ShoalError } from '../../../protocol/errors.ts';
import { gatewayOf } from '../../../protocol/foundation/ipv4.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { DEFAULT_NETWORK_RANGE, type SubnetRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { EventRecorder } from '../../foundation/events/event-recorder.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import {
  evictionRecords,
  memberRecords,
  networkSettingsRecord,
  subnetRecords,
} from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { Emitter } from '../../foundation/lib/emitter.ts';
import { chooseSubnet, winningAllocations, withoutCopiedKeys } from './core/address-plan.ts';

export interface SubnetAllocatorDeps {
  readonly catalog: Catalog;
  readonly view: Pick<MeshView, 'isHost' | 'abilitiesOf' | 'nameOf'>;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly clock: Clock;
  /** Whether this member's catalog is recent enough to choose a subnet. */
  readonly isReady: () => boolean;
}

/** Returns the address range of the mesh. */
export const rangeOf = (catalog: Pick<Catalog, 'get'>): string =>
  catalog.get(networkSettingsRecord.key())?.value.range ?? DEFAULT_NETWORK_RANGE;

export type TunnelSettings = Pick<SubnetRecord, 'publicKey' | 'port' | 'mtu'>;

export const hasTunnel = (allocation: SubnetRecord, { publicKey, port, mtu }: TunnelSettings): boolean =>
  allocation.publicKey === publicKey && allocation.port === port && allocation.mtu === mtu;

/** Reads the subnets of all hosts, and maintains the allocations of this member and of the workers that ask it. */
export class SubnetAllocator {
  readonly changed = new Emitter();
  readonly #deps: SubnetAllocatorDeps;
  #winners: ReadonlyMap<string, SubnetRecord> | undefined;

  constructor(deps: SubnetAllocatorDeps) {
    this.#deps = deps;
    deps.catalog.onChange((keys) => {
      if (!keys.some((key) => subnetRecords.owns(key) || memberRecords.owns(key) || evictionRecords.owns(key))) return;
      this.#winners = undefined;
      this.changed.emit();
    });
  }

  /** Returns the allocations of all hosts, including those that have lost a conflict. */
  all(): SubnetRecord[] {
    const { catalog, view } = this.#deps;
    return catalog.list(subnetRecords.prefix()).flatMap(({ value }) => (view.isHost(value.hostId) ? value : []));
  }

  /** Returns the allocation that holds each subnet. The subnet of an evicted host is free again. */
  winners(): ReadonlyMap<string, SubnetRecord> {
    this.#winners ??= winningAllocations(
      withoutCopiedKeys(this.all(), (hostId) => this.#deps.view.abilitiesOf(hostId).isTrusted),
      ({ subnet }) => subnet,
      ({ hostId }) => hostId,
    );
    return this.#winners;
  }

  /** Returns a host's allocation, unless another host holds that subnet. */
  heldBy(hostId: HostId): SubnetRecord | undefined {
    const own = this.#deps.catalog.get(subnetRecords.key(hostId))?.value;
    return own !== undefined && this.winners().get(own.subnet)?.hostId === hostId ? own : undefined;
  }

  /** Returns a host's own address in its subnet, or undefined if it holds none. */
  gatewayOf(hostId: HostId): string | undefined {
    const own = this.heldBy(hostId);
    return own && gatewayOf(own.subnet);
  }

  /**
   * Makes sure that a host holds a subnet, and that its allocation has the current tunnel settings.
   *
   * @throws ShoalError not-ready, or quota-exceeded if no subnet is free
   */
  async ensure(hostId: HostId, tunnel: TunnelSettings): Promise<SubnetRecord> {
    const { catalog, view, events, clock, isReady } = this.#deps;
    const winners = this.winners();
    const own = catalog.get(subnetRecords.key(hostId))?.value;
    const winner = own && winners.get(own.subnet);
    if (own !== undefined && winner?.hostId === hostId)
      return hasTunnel(own, tunnel) ? own : this.#write({ ...own, ...tunnel });
    if (!isReady()) throw new ShoalError('not-ready', msg('network.no-subnet-yet'));
    const range = rangeOf(catalog);
    // After a restore, hosts that are not members yet have allocations too. Their subnets are used last.
    const allocated = catalog
      .list(subnetRecords.prefix())
      .flatMap(({ value }) => (catalog.get(evictionRecords.key(value.hostId)) ? [] : value.subnet));
    const subnet =
      chooseSubnet(range, hostId, new Set(allocated)) ?? chooseSubnet(range, hostId, new Set(winners.keys()));
    if (subnet === undefined) throw new ShoalError('quota-exceeded', msg('network.subnets-exhausted', { range }));
    if (winner !== undefined) {
      const names = { host: view.nameOf(hostId), winner: view.nameOf(winner.hostId) };
      events.record({
        kind: 'network.subnet-conflict',
        host: hostId,
        message: msg('network.subnet-conflict', { ...names, lost: winner.subnet, subnet }),
      });
    }
    return this.#write({ hostId, subnet, claimedAt: new Date(clock.nowMs()).toISOString(), ...tunnel });
  }

  /** An allocation is written only for its own host, so the write needs no steward. */
  async #write(allocation: SubnetRecord): Promise<SubnetRecord> {
    const { catalog } = this.#deps;
    await catalog.commit(catalog.draft([{ key: subnetRecords.key(allocation.hostId), value: allocation }]));
    return allocation;
  }
}
