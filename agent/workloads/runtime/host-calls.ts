import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId, HostId, ReservationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ContainerIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import { ListeningPorts } from '../../../protocol/schemas/traffic/route-health.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, noBody, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import { askCodec, awardCodec, bidCodec, claimsCodec, releaseCodec } from '../placement/auction-codec.ts';
import type { AwardResult } from '../placement/core/ledger.ts';
import type { Ask, Award, Bid } from '../placement/core/types.ts';
import type { PowerAction } from './core/messages.ts';

/** Options of a start, stop, restart, kill or remove request. */
export interface PowerOptions {
  /** The signal for `kill`. Default: SIGKILL. */
  readonly killSignal?: string | undefined;
  /** The reason for `remove` to show in the timeline, such as `surplus`. */
  readonly why?: string | undefined;
}

/** A container to remove, and the reason to show in the timeline. */
export interface Removal {
  readonly containerId: ContainerId;
  readonly why: string;
}

/** The operations that a host offers to the members of the mesh. */
export interface HostService {
  ask(ask: Ask): Promise<Bid>;
  /** Returns the bid that `ask` would make, without reserving anything. */
  quote(ask: Ask): Promise<Bid>;
  award(award: Award): AwardResult;
  release(reservationId: ReservationId): void;
  /** Releases a reservation. Returns true, to one caller only, if it is certain that no container was awarded with it. */
  revoke(reservationId: ReservationId): boolean;
  /** @throws ShoalError not-found, conflict, engine-unavailable. Removing a container that does not exist succeeds. */
  power(containerId: ContainerId, action: PowerAction, powerOptions?: PowerOptions): Promise<void>;
  /** Returns the TCP ports on which a container listens, or undefined if they are unknown. */
  listeningPorts(containerId: ContainerId): Promise<ListeningPorts | undefined>;
}

const perHost = { maxItems: limits.containersPerHost };
const Why = Type.String({ pattern: '^[a-z -]{1,64}$' });
const PowerBody = Type.Object({
  containerId: ContainerIdSchema,
  action: Type.Union(
    ['start', 'stop', 'restart', 'kill', 'remove'].map((action) => Type.Literal(action as PowerAction)),
  ),
  killSignal: Type.Optional(Type.String({ pattern: '^(SIG)?[A-Z0-9+-]{1,16}$' })),
  why: Type.Optional(Why),
});
type PowerRequest = PowerOptions & { readonly containerId: ContainerId; readonly action: PowerAction };

const toWorkers = true;
const askCall = defineCall('host.ask', { request: askCodec, response: bidCodec, timeoutMs: 2_000, toWorkers });
const quoteCall = defineCall('host.quote', { request: askCodec, response: bidCodec, timeoutMs: 2_000, toWorkers });
const awardCall = defineCall('host.award', { request: awardCodec, response: claimsCodec, timeoutMs: 1_500, toWorkers });
const releaseCall = defineCall('host.release', {
  request: releaseCodec,
  response: noBody,
  timeoutMs: 2_000,
  toWorkers,
});
const revokeCall = defineCall('host.revoke', {
  request: releaseCodec,
  response: Type.Boolean(),
  timeoutMs: 5_000,
  toWorkers,
});
/** The host responds once it has accepted the request, so the timeout excludes the stop grace period. */
const powerCall = defineCall('host.power', {
  request: Type.Unsafe<PowerRequest>(PowerBody),
  response: noBody,
  timeoutMs: 10_000,
  toWorkers,
});
const removeCall = defineCall('host.remove', {
  request: Type.Array(Type.Object({ containerId: ContainerIdSchema, why: Why })),
  response: noBody,
  timeoutMs: 10_000,
  toWorkers,
});
const listeningCall = defineCall('host.listening', {
  request: Type.Array(ContainerIdSchema, perHost),
  response: Type.Array(Type.Union([ListeningPorts, Type.Null()]), perHost),
  timeoutMs: QUERY_MS,
  toWorkers,
});

/** Gives auctions and controllers the `HostService` of any host, and serves that of this host. */
export class HostCalls {
  readonly #calls: Calls;

  constructor(calls: Calls, own: HostService) {
    this.#calls = calls;
    calls.serve(askCall, (ask) => own.ask(ask));
    calls.serve(quoteCall, (ask) => own.quote(ask));
    calls.serve(awardCall, (award) => {
      const result = own.award(award);
      if (!result.ok) throw new ShoalError(result.reason, msg('runtime.award-mismatch'));
      return result;
    });
    calls.serve(releaseCall, ({ reservationId }) => own.release(reservationId));
    calls.serve(revokeCall, ({ reservationId }) => own.revoke(reservationId));
    calls.serve(powerCall, ({ containerId, action, ...options }) => own.power(containerId, action, options));
    calls.serve(removeCall, async (removals) => {
      await Promise.all(removals.map(({ containerId, why }) => own.power(containerId, 'remove', { why })));
    });
    calls.serve(listeningCall, (ids) => Promise.all(ids.map(async (id) => (await own.listeningPorts(id)) ?? null)));
  }

  ask(hostId: HostId, ask: Ask): Promise<Bid> {
    return this.#calls.call(hostId, askCall, ask);
  }

  quote(hostId: HostId, ask: Ask, signal?: AbortSignal): Promise<Bid> {
    return this.#calls.call(hostId, quoteCall, ask, { signal });
  }

  /** @throws ShoalError host-unreachable or timeout, in which case the host may or may not have accepted the award */
  async award(hostId: HostId, award: Award): Promise<AwardResult> {
    try {
      return { ok: true, claims: (await this.#calls.call(hostId, awardCall, award)).claims };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      if (error.code === 'reservation-expired' || error.code === 'invalid-request')
        return { ok: false, reason: error.code };
      throw error;
    }
  }

  release(hostId: HostId, reservationId: ReservationId): Promise<void> {
    return this.#calls.call(hostId, releaseCall, { reservationId });
  }

  /** Resolves to false if the host does not respond. */
  revoke(hostId: HostId, reservationId: ReservationId): Promise<boolean> {
    return this.#calls.call(hostId, revokeCall, { reservationId }).catch((error: unknown) => {
      if (!(error instanceof ShoalError)) throw error;
      return false;
    });
  }

  power(
    hostId: HostId,
    containerId: ContainerId,
    action: PowerAction,
    { signal, ...options }: PowerOptions & { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    return this.#calls.call(hostId, powerCall, { containerId, action, ...options }, { signal });
  }

  /** Removes several containers with one call, so that they share one host record and one withdrawal from routing. */
  remove(hostId: HostId, removals: readonly Removal[], signal: AbortSignal): Promise<void> {
    const request = removals.map(({ containerId, why }) => ({ containerId, why }));
    return this.#calls.call(hostId, removeCall, request, { signal });
  }

  /** Asks hosts for the ports on which their containers listen. Containers whose ports are unknown are absent. */
  async listeningPorts(
    containers: readonly { readonly hostId: HostId; readonly id: ContainerId }[],
  ): Promise<ReadonlyMap<ContainerId, ListeningPorts>> {
    const found = new Map<ContainerId, ListeningPorts>();
    await Promise.all(
      [...Map.groupBy(containers, ({ hostId }) => hostId)].map(async ([hostId, own]) => {
        const ids = own.map(({ id }) => id);
        const response = await this.#calls.tryCall(hostId, listeningCall, ids);
        for (const [index, id] of ids.entries()) if (response?.[index]) found.set(id, response[index]);
      }),
    );
    return found;
  }
}
