import Type from 'typebox';
import { contains } from '../../../protocol/foundation/ipv4.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { ContainerIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { Ipv4 } from '../../../protocol/schemas/traffic/network.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { keyOf } from './core/network-model.ts';
import type { NetworkContainer } from './core/network-state.ts';
import type { NetworkController } from './network-controller.ts';
import type { SubnetAllocator } from './subnet-allocator.ts';

/** How long a host waits for the gossip that says the containers are stopping. */
const APPLY_MS = 2_000;
/** Stops within this time share one call to each host. */
const BATCH_MS = 10;
const POLL_MS = 200;
/** A worker may lie about its requests in flight, so it delays a stop for no longer than this. */
const WORKER_DRAIN_MAX_MS = 30_000;

const Request = Type.Object({
  containerIds: Type.Array(ContainerIdSchema, { maxItems: limits.containersPerHost }),
  /** The `stack/app` of these containers. */
  apps: Type.Array(Type.String({ maxLength: 256 }), { maxItems: limits.containersPerHost }),
  /** The addresses whose requests in flight are counted. */
  addresses: Type.Array(Ipv4, { maxItems: limits.containersPerHost }),
  /** Those of them whose open connections count too. */
  connected: Type.Optional(Type.Array(Ipv4, { maxItems: limits.containersPerHost })),
});
type Request = Type.Static<typeof Request>;
const Response = Type.Object({ inFlight: Type.Integer({ minimum: 0 }) });
type Response = Type.Static<typeof Response>;
const withdrawCall = defineCall('network.withdraw', {
  request: Request,
  response: Response,
  timeoutMs: APPLY_MS + 1_000,
  toWorkers: true,
});

export interface Withdrawal {
  readonly container: NetworkContainer;
  /** How long to wait for its requests in flight. 0 waits only until it gets no new ones. */
  readonly drainMs: number;
  /** Waits only for the requests of HTTP routes, and not for connections, which may be idle. */
  readonly ignoresConnections?: boolean;
}

interface Batch {
  readonly items: Withdrawal[];
  /** One for each host that can send traffic to some of the items. */
  readonly waits: Promise<readonly { readonly items: readonly Withdrawal[]; readonly done: Promise<void> }[]>;
}

export interface WithdrawalsDeps {
  readonly view: Pick<MeshView, 'abilitiesOf'>;
  readonly subnets: Pick<SubnetAllocator, 'heldBy'>;
  readonly calls: Calls;
  readonly controller: Pick<NetworkController, 'applied' | 'waitFor' | 'countInFlight' | 'sendersTo'>;
  readonly clock: Clock;
}

/**
 * Delays the stop of a container until no host sends it traffic. The host record already says that the container is stopping; this
 * class only waits until every host that can send it traffic has acted on that.
 */
export class Withdrawals {
  readonly #deps: WithdrawalsDeps;
  /** The batches that are still collecting, by `drainMs`. */
  readonly #open = new Map<number, Batch>();

  constructor(deps: WithdrawalsDeps) {
    this.#deps = deps;
    deps.calls.serve(withdrawCall, (request, { from }) => this.#confirm(from, request), {
      allowWorker: ({ addresses, connected = [] }, from) => {
        const subnet = deps.subnets.heldBy(from)?.subnet;
        return [...addresses, ...connected].every((address) => subnet !== undefined && contains(subnet, address));
      },
    });
  }

  async withdraw(item: Withdrawal): Promise<void> {
    const batch = this.#open.get(item.drainMs) ?? this.#openBatch(item.drainMs);
    batch.items.push(item);
    // Only its own senders delay it, not those of the others in the batch.
    await Promise.all((await batch.waits).flatMap(({ items, done }) => (items.includes(item) ? done : [])));
  }

  #openBatch(drainMs: number): Batch {
    const items: Withdrawal[] = [];
    const waits = this.#sleep(BATCH_MS).then(() => {
      this.#open.delete(drainMs);
      const bySender = new Map<HostId, Withdrawal[]>();
      for (const item of items)
        for (const hostId of this.#deps.controller.sendersTo(item.container))
          bySender.set(hostId, [...(bySender.get(hostId) ?? []), item]);
      return [...bySender].map(([hostId, own]) => ({ items: own, done: this.#waitFor(hostId, own, drainMs) }));
    });
    this.#open.set(drainMs, { items, waits });
    return { items, waits };
  }

  async #waitFor(hostId: HostId, items: readonly Withdrawal[], drainMs: number): Promise<void> {
    const { calls, view, clock } = this.#deps;
    const drained = drainMs === 0 ? [] : items;
    const request = {
      containerIds: items.map((item) => item.container.id),
      apps: [...new Set(items.map((item) => keyOf(item.container)))],
      addresses: drained.map((item) => item.container.address),
      connected: drained.flatMap((item) => (item.ignoresConnections ? [] : item.container.address)),
    };
    const isTrusted = hostId === calls.hostId || view.abilitiesOf(hostId).isTrusted;
    const deadlineMs = clock.monotonicMs() + (isTrusted ? drainMs : Math.min(drainMs, WORKER_DRAIN_MAX_MS));
    while ((await this.#countOn(hostId, request)) > 0 && clock.monotonicMs() < deadlineMs) await this.#sleep(POLL_MS);
  }

  /** A host that does not respond is not waited for. */
  async #countOn(hostId: HostId, request: Request): Promise<number> {
    return (await this.#deps.calls.tryCall(hostId, withdrawCall, request))?.inFlight ?? 0;
  }

  async #confirm(from: HostId, { containerIds, apps: keys, addresses, connected = [] }: Request): Promise<Response> {
    const { controller } = this.#deps;
    if (controller.applied === undefined) return { inFlight: 0 };
    const stopping = new Set(containerIds);
    const isRouted = ({ id, hostId, phase }: NetworkContainer) =>
      hostId === from && phase === undefined && stopping.has(id);
    const applied = await controller.waitFor(
      ({ apps }) => !keys.some((key) => apps.get(key)?.containers.some(isRouted)),
      APPLY_MS,
    );
    // A host that still routes to them has, in effect, a request in flight.
    if (applied === undefined) return { inFlight: 1 };
    return { inFlight: addresses.length === 0 ? 0 : await controller.countInFlight(addresses, connected) };
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#deps.clock.after(delayMs, resolve));
  }
}
