import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../protocol/errors.ts';
import type { ContainerId, HostId, ReservationId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { ContainerIdSchema } from '../../protocol/schemas/common.ts';
import { decodeJson, encodeJson } from '../catalog/record-body.ts';
import type { Transport } from '../mesh/transport.ts';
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

/** The operations that a host offers to the members of the mesh. */
export interface HostService {
  ask(ask: Ask): Promise<Bid>;
  /** Returns the bid that `ask` would make, without reserving anything. */
  quote(ask: Ask): Promise<Bid>;
  award(award: Award): AwardResult;
  release(reservationId: ReservationId): void;
  /** @throws ShoalError not-found, conflict, engine-unavailable. Removing a container that does not exist succeeds. */
  power(containerId: ContainerId, action: PowerAction, powerOptions?: PowerOptions): Promise<void>;
}

const ASK_MS = 2_000;
const AWARD_MS = 1_500;
/** The host responds once it has accepted the request, so this timeout excludes the stop grace period. */
const POWER_MS = 10_000;

const PowerBody = Type.Object({
  containerId: ContainerIdSchema,
  action: Type.Union(
    ['start', 'stop', 'restart', 'kill', 'remove'].map((action) => Type.Literal(action as PowerAction)),
  ),
  killSignal: Type.Optional(Type.String({ pattern: '^(SIG)?[A-Z0-9+-]{1,16}$' })),
  why: Type.Optional(Type.String({ pattern: '^[a-z -]{1,64}$' })),
});
const powerBody = Compile(PowerBody);

/** Calls any host: the local one directly, and the others over the mesh. It also serves those calls for the local host. */
export class HostCalls {
  readonly #transport: Transport;
  readonly #own: HostService;

  constructor(transport: Transport, own: HostService) {
    this.#transport = transport;
    this.#own = own;
    serve(transport, own);
  }

  async ask(hostId: HostId, ask: Ask): Promise<Bid> {
    if (hostId === this.#transport.hostId) return this.#own.ask(ask);
    return bidCodec.decode(await this.#call(hostId, 'host.ask', askCodec.encode(ask), ASK_MS));
  }

  async quote(hostId: HostId, ask: Ask, signal?: AbortSignal): Promise<Bid> {
    if (hostId === this.#transport.hostId) return this.#own.quote(ask);
    return bidCodec.decode(await this.#call(hostId, 'host.quote', askCodec.encode(ask), ASK_MS, signal));
  }

  /** @throws ShoalError host-unreachable or timeout, in which case the host may or may not have accepted the award */
  async award(hostId: HostId, award: Award): Promise<AwardResult> {
    if (hostId === this.#transport.hostId) return this.#own.award(award);
    try {
      const reply = await this.#call(hostId, 'host.award', awardCodec.encode(award), AWARD_MS);
      return { ok: true, claims: claimsCodec.decode(reply).claims };
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      if (error.code === 'reservation-expired' || error.code === 'invalid-request')
        return { ok: false, reason: error.code };
      throw error;
    }
  }

  async release(hostId: HostId, reservationId: ReservationId): Promise<void> {
    if (hostId === this.#transport.hostId) this.#own.release(reservationId);
    else await this.#call(hostId, 'host.release', releaseCodec.encode({ reservationId }), ASK_MS);
  }

  async power(
    hostId: HostId,
    containerId: ContainerId,
    action: PowerAction,
    options: PowerOptions & { readonly signal?: AbortSignal } = {},
  ): Promise<void> {
    const { signal, ...powerOptions } = options;
    if (hostId === this.#transport.hostId) return this.#own.power(containerId, action, powerOptions);
    await this.#call(hostId, 'host.power', encodeJson({ containerId, action, ...powerOptions }), POWER_MS, signal);
  }

  #call(to: HostId, method: string, body: Uint8Array, timeoutMs: number, signal?: AbortSignal): Promise<Uint8Array> {
    return this.#transport.call(to, method, body, signal === undefined ? { timeoutMs } : { timeoutMs, signal });
  }
}

const nothing = new Uint8Array();

function serve(transport: Transport, own: HostService): void {
  transport.handle('host.ask', async (_from, body) => bidCodec.encode(await own.ask(askCodec.decode(body))));
  transport.handle('host.quote', async (_from, body) => bidCodec.encode(await own.quote(askCodec.decode(body))));
  transport.handle('host.award', async (_from, body) => {
    const result = own.award(awardCodec.decode(body));
    if (!result.ok) throw new ShoalError(result.reason, msg('runtime.award-mismatch'));
    return claimsCodec.encode(result);
  });
  transport.handle('host.release', async (_from, body) => {
    own.release(releaseCodec.decode(body).reservationId);
    return nothing;
  });
  transport.handle('host.power', async (_from, body) => {
    const request = decodeJson<Type.Static<typeof PowerBody>>(body, (v) => powerBody.Check(v), 'power operation');
    await own.power(request.containerId, request.action, request);
    return nothing;
  });
}
