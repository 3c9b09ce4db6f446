import { randomBytes } from 'node:crypto';
import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { Holder } from '../access/credentials.ts';
import type { Clock } from '../lib/clock.ts';

/** A ticket expires if it is not used within this time. */
const TICKET_TTL_MS = 30_000;
const TICKETS_MAX = 1_024;

interface IssuedTicket {
  readonly sessionId: string;
  readonly holder: Holder;
  readonly expiresAtMs: number;
}

/** Issues single-use tickets to attach to a session. They are needed because browsers cannot send headers with a WebSocket. */
export class Tickets {
  readonly #clock: Clock;
  readonly #issued = new Map<string, IssuedTicket>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Creates a ticket for a session. @throws ShoalError rate-limited */
  issue(sessionId: string, holder: Holder): { readonly ticket: string; readonly expiresAtMs: number } {
    if (this.#issued.size >= TICKETS_MAX) throw new ShoalError('rate-limited', msg('terminal.too-many-tickets'));
    const ticket = randomBytes(24).toString('base64url');
    const expiresAtMs = this.#clock.nowMs() + TICKET_TTL_MS;
    this.#issued.set(ticket, { sessionId, holder, expiresAtMs });
    return { ticket, expiresAtMs };
  }

  /** Consumes a ticket and returns the user it was issued to. @throws ShoalError forbidden */
  redeem(sessionId: string, ticket: string): Holder {
    const issued = this.#issued.get(ticket);
    this.#issued.delete(ticket);
    if (issued?.sessionId !== sessionId || issued.expiresAtMs < this.#clock.nowMs()) {
      throw new ShoalError('forbidden', msg('terminal.ticket-invalid', { seconds: TICKET_TTL_MS / 1_000 }));
    }
    return issued.holder;
  }

  /** Deletes expired tickets. */
  expire(): void {
    for (const [ticket, { expiresAtMs }] of this.#issued) {
      if (expiresAtMs < this.#clock.nowMs()) this.#issued.delete(ticket);
    }
  }
}
