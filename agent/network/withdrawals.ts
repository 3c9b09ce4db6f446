import Type from 'typebox';
import type { HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { ContainerIdSchema } from '../../protocol/schemas/common.ts';
import { Ipv4 } from '../../protocol/schemas/network.ts';
import type { Clock } from '../lib/clock.ts';
import type { Calls } from '../mesh/calls.ts';
import { defineCall } from '../mesh/define-call.ts';
import type { NetworkContainer } from './core/network-state.ts';
import type { NetworkController } from './network-controller.ts';

/** How long a host waits for the gossip that says the containers are stopping. */
const APPLY_MS = 2_000;
/** Stops within this time share one call to each host. */
const BATCH_MS = 10;
const POLL_MS = 200;

const Request = Type.Object({
  containerIds: Type.Array(ContainerIdSchema, { maxItems: limits.containersPerHost }),
  /** The addresses whose requests in flight are counted. */
  addresses: Type.Array(Ipv4, { maxItems: limits.containersPerHost }),
});
type Request = Type.Static<typeof Request>;
const Response = Type.Object({ inFlight: Type.Integer({ minimum: 0 }) });
type Response = Type.Static<typeof Response>;
const withdrawCall = defineCall('network.withdraw', {
  request: Request,
  response: Response,
  timeoutMs: APPLY_MS + 1_000,
});

export interface Withdrawal {
  readonly container: NetworkContainer;
  /** How long to wait for its requests in flight. 0 waits only until it gets no new ones. */
  readonly drainMs: number;
}

export interface WithdrawalsDeps {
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
  readonly #open = new Map<number, { readonly items: Withdrawal[]; readonly done: Promise<void> }>();

  constructor(deps: WithdrawalsDeps) {
    this.#deps = deps;
    deps.calls.serve(withdrawCall, (request) => this.#confirm(request));
  }

  withdraw(item: Withdrawal): Promise<void> {
    const batch = this.#open.get(item.drainMs) ?? this.#openBatch(item.drainMs);
    batch.items.push(item);
    return batch.done;
  }

  #openBatch(drainMs: number) {
    const { controller, clock } = this.#deps;
    const items: Withdrawal[] = [];
    const done = this.#sleep(BATCH_MS).then(async () => {
      this.#open.delete(drainMs);
      const request = {
        containerIds: items.map((item) => item.container.id),
        addresses: drainMs === 0 ? [] : items.map((item) => item.container.address),
      };
      const deadlineMs = clock.monotonicMs() + drainMs;
      const senders = new Set(items.flatMap((item) => controller.sendersTo(item.container)));
      await Promise.all(
        [...senders].map(async (hostId) => {
          while ((await this.#countOn(hostId, request)) > 0 && clock.monotonicMs() < deadlineMs)
            await this.#sleep(POLL_MS);
        }),
      );
    });
    this.#open.set(drainMs, { items, done });
    return { items, done };
  }

  /** A host that does not respond is not waited for. */
  async #countOn(hostId: HostId, request: Request): Promise<number> {
    return (await this.#deps.calls.tryCall(hostId, withdrawCall, request))?.inFlight ?? 0;
  }

  async #confirm({ containerIds, addresses }: Request): Promise<Response> {
    const { controller } = this.#deps;
    if (controller.applied === undefined) return { inFlight: 0 };
    const stopping = new Set(containerIds);
    const isRouted = ({ id, phase }: NetworkContainer) => phase === undefined && stopping.has(id);
    const applied = await controller.waitFor(
      ({ services }) => !services.values().some(({ containers }) => containers.some(isRouted)),
      APPLY_MS,
    );
    // A host that still routes to them has, in effect, a request in flight.
    if (applied === undefined) return { inFlight: 1 };
    return { inFlight: addresses.length === 0 ? 0 : await controller.countInFlight(addresses) };
  }

  #sleep(delayMs: number): Promise<void> {
    return new Promise((resolve) => this.#deps.clock.after(delayMs, resolve));
  }
}
