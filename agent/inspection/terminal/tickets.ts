import { randomBytes } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Tenant } from '../../../protocol/schemas/foundation/tenant.ts';
import type { Holder } from '../../foundation/access/credentials.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { type LimitSlot, SharedLimit } from '../../foundation/lib/shared-limit.ts';

/** A ticket expires if it is not used within this time. */
const TICKET_TTL_MS = 30_000;
const TICKETS_MAX = 1_024;

interface IssuedTicket {
  readonly slot: LimitSlot;
  readonly sessionId: string;
  readonly holder: Holder;
  /** On the monotonic clock. */
  readonly expiresAtMs: number;
}

/** Issues single-use tickets to attach to a session. They are needed because browsers cannot send headers with a WebSocket. */
export class Tickets {
  readonly #clock: Clock;
  readonly #limit = new SharedLimit('shell-tickets', TICKETS_MAX);
  readonly #issued = new Map<string, IssuedTicket>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Creates a ticket for a session. @throws ShoalError rate-limited */
  issue(sessionId: string, holder: Holder, tenant?: Tenant): { readonly ticket: string; readonly expiresAtMs: number } {
    this.#expire();
    const slot = this.#limit.take(tenant);
    const ticket = randomBytes(24).toString('base64url');
    const expiresAtMs = this.#clock.monotonicMs() + TICKET_TTL_MS;
    this.#issued.set(ticket, { sessionId, holder, expiresAtMs, slot });
    return { ticket, expiresAtMs: this.#clock.nowMs() + TICKET_TTL_MS };
  }

  /** Consumes a ticket and returns the user it was issued to. @throws ShoalError forbidden */
  redeem(sessionId: string, ticket: string): Holder {
    const issued = this.#issued.get(ticket);
    issued?.slot.release();
    this.#issued.delete(ticket);
    if (issued?.sessionId !== sessionId || issued.expiresAtMs < this.#clock.monotonicMs()) {
      throw new ShoalError('forbidden', msg('terminal.ticket-invalid', { seconds: TICKET_TTL_MS / 1_000 }));
    }
    return issued.holder;
  }

  /** Deletes expired tickets. */
  #expire(): void {
    for (const [ticket, { expiresAtMs, slot }] of this.#issued) {
      if (expiresAtMs >= this.#clock.monotonicMs()) continue;
      slot.release();
      this.#issued.delete(ticket);
    }
  }
}
