import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId, HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ContainerIdSchema, Name } from '../../../protocol/schemas/foundation/common.ts';
import { Ipv4, type LanLeaseRecord } from '../../../protocol/schemas/traffic/network.ts';
import type { Catalog } from '../../foundation/catalog/catalog.ts';
import type { Steward } from '../../foundation/catalog/steward.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { winningAllocations } from './core/address-plan.ts';
import { chooseLanAddress } from './core/lan-addresses.ts';
import { lanLeaseRecords, networkRecords } from './records.ts';

const RETRY_MS = 500;
/** How long a steward that does not respond is retried. The mesh chooses another one within this time. */
const LEASE_MS = 30_000;

const Request = Type.Object({ network: Name, containerId: ContainerIdSchema });
type Request = Type.Static<typeof Request>;
const Response = Type.Object({ address: Ipv4 });
type Response = Type.Static<typeof Response>;
const leaseCall = defineCall('network.lease', { request: Request, response: Response, timeoutMs: 5_000 });

export interface LanLeasesDeps {
  readonly catalog: Catalog;
  readonly steward: Pick<Steward, 'change'>;
  readonly calls: Calls;
  readonly view: Pick<MeshView, 'stewardOf' | 'memberIds' | 'aliveIds' | 'isEvicted' | 'abilitiesOf'>;
  readonly isReady: () => boolean;
  readonly clock: Clock;
}

/** Leases the addresses of macvlan networks. The steward of a network grants them, and the host that holds one gives it back. */
export class LanLeases {
  readonly #deps: LanLeasesDeps;

  constructor(deps: LanLeasesDeps) {
    this.#deps = deps;
    deps.calls.serve(leaseCall, (request, { from }) => this.#grant(from, request));
  }

  /**
   * Returns the address of a container of this host. Repeating it returns the same one.
   *
   * @throws ShoalError create-failed
   */
  async acquire(network: string, containerId: ContainerId, signal: AbortSignal): Promise<string> {
    const { clock, view, calls } = this.#deps;
    if (!view.abilitiesOf(calls.hostId).canServeIngress)
      throw new ShoalError('create-failed', msg('network.lan-on-worker', { network }));
    const deadlineMs = clock.monotonicMs() + LEASE_MS;
    for (;;) {
      try {
        return (await this.#askSteward({ network, containerId })).address;
      } catch (error) {
        if (!(error instanceof ShoalError) || error.code === 'create-failed') throw error;
        if (signal.aborted || clock.monotonicMs() >= deadlineMs)
          throw new ShoalError(
            'create-failed',
            msg('network.lan-lease-failed', { network, reason: error.codedMessage }),
          );
      }
      await new Promise<void>((resolve) => clock.after(RETRY_MS, resolve));
    }
  }

  /** Deletes this host's leases that are not in use, and those of evicted hosts. A host that is only unreachable keeps its leases. */
  async releaseUnused(isInUse: (containerId: ContainerId) => boolean): Promise<void> {
    const { catalog, view, calls } = this.#deps;
    const isUnused = ({ network, hostId, containerId }: LanLeaseRecord): boolean =>
      hostId === calls.hostId
        ? !isInUse(containerId)
        : view.isEvicted(hostId) && view.stewardOf(networkRecords.key(network)) === calls.hostId;
    const unused = catalog.listReadable(lanLeaseRecords.prefix()).filter(({ value }) => isUnused(value));
    if (unused.length > 0) await catalog.commit(catalog.draft(unused.map(({ key }) => ({ key, value: undefined }))));
  }

  /** Returns this host's leases whose address an older lease also has, because both sides of a partition granted it. */
  lost(): readonly LanLeaseRecord[] {
    const leases = this.#all();
    const allocated = ({ network, address }: LanLeaseRecord) => `${network} ${address}`;
    const winners = winningAllocations(leases, allocated, ({ containerId }) => containerId);
    return leases.filter(
      (lease) => lease.hostId === this.#deps.calls.hostId && winners.get(allocated(lease)) !== lease,
    );
  }

  #all(): readonly LanLeaseRecord[] {
    return this.#deps.catalog.list(lanLeaseRecords.prefix()).map(({ value }) => value);
  }

  async #askSteward(request: Request): Promise<Response> {
    const { view, calls } = this.#deps;
    const steward = view.stewardOf(networkRecords.key(request.network)) ?? calls.hostId;
    return calls.call(steward, leaseCall, request);
  }

  async #grant(hostId: HostId, { network, containerId }: Request): Promise<Response> {
    const { catalog, steward, clock } = this.#deps;
    const key = lanLeaseRecords.key(network, containerId);
    let address = '';
    await steward.change(networkRecords.key(network), () => {
      const claimedAt = new Date(clock.nowMs()).toISOString();
      // A repeated request writes its lease again, because the first attempt may not have been replicated.
      const lease = catalog.get(key)?.value ?? {
        network,
        containerId,
        hostId,
        address: this.#choose(network, hostId),
        claimedAt,
      };
      address = lease.address;
      return [{ key, value: lease }];
    });
    return { address };
  }

  #choose(network: string, hostId: HostId): string {
    const { catalog, view, isReady } = this.#deps;
    const macvlan = catalog.get(networkRecords.key(network))?.value.macvlan;
    const members = view.memberIds();
    if (!isReady() || macvlan === undefined || !members.includes(hostId))
      throw new ShoalError('not-ready', msg('catalog.not-synced'));
    const leased = new Set(this.#all().flatMap((lease) => (lease.network === network ? lease.address : [])));
    const canBorrow = view.aliveIds().length === members.length;
    const address = chooseLanAddress(macvlan, leased, {
      index: members.indexOf(hostId),
      count: members.length,
      canBorrow,
    });
    if (address !== undefined) return address;
    const params = { network, range: macvlan.range };
    throw new ShoalError(
      'create-failed',
      msg(canBorrow ? 'network.lan-exhausted' : 'network.lan-slice-exhausted', params),
    );
  }
}
