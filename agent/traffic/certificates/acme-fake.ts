import { messageOfError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { Acme, AcmeOrder, AcmeOutcome } from './acme.ts';
import { fakeCertificate } from './signer-fake.ts';

const ORDER_MS = 2_000;

/** An ACME server for the simulator. All hosts share it. */
export class FakeAcme implements Acme {
  /** Every order that was attempted. */
  readonly orders: AcmeOrder[] = [];
  isDown = false;
  /** How far its clock is ahead of the simulator's. */
  skewMs = 0;
  lifetimeMs = 90 * 86_400_000;
  /** Decides whether the challenge for a name succeeds. */
  passesChallenge: (name: string) => boolean = () => true;
  /** Returns the TXT values that the server finds at `_acme-challenge` of a name or wildcard. */
  findTxt: (name: string) => readonly string[] = () => [];
  readonly #clock: Clock;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  async order(order: AcmeOrder, signal: AbortSignal): Promise<AcmeOutcome> {
    const { name, directory, publishTxt } = order;
    const value = String(this.orders.push(order)).padStart(43, 'v');
    const isValid = this.passesChallenge(name);
    if (!(await pause(this.#clock, ORDER_MS, signal)) || this.isDown) {
      return { ok: false, reason: msg('certificates.acme-unreachable', { directory, reason: 'ECONNREFUSED' }) };
    }
    const failed = { ok: false, isChallengeFailure: true } as const;
    if (publishTxt !== undefined) {
      const refusal = await publishTxt(value, signal).catch(messageOfError);
      if (refusal !== undefined) return { ...failed, reason: refusal };
      await pause(this.#clock, ORDER_MS, signal);
      if (!this.findTxt(name).includes(value))
        return { ...failed, reason: msg('certificates.dns-challenge-failed', { name, reason: 'no TXT record' }) };
    } else if (!isValid) {
      return { ...failed, reason: msg('certificates.challenge-failed', { name, reason: 'status 404' }) };
    } else await order.publishToken?.(value, signal);
    const nowMs = this.#clock.nowMs() + this.skewMs;
    const validity = { notBeforeMs: nowMs, notAfterMs: nowMs + this.lifetimeMs };
    return { ok: true, certificate: fakeCertificate(name, 'Fake ACME', validity) };
  }
}
