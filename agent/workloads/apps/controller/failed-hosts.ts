import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { PlacedContainer } from '../../../foundation/hosts/core/placed-container.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import { FAILURE_WINDOW_MS } from '../../placement/core/recent-failures.ts';
import { isLocalFailure } from '../core/deploy/evaluate-failures.ts';

/** Remembers, for one deployment, the hosts that recently could not pull or create a version, so that the retry goes elsewhere. */
export class FailedHosts {
  readonly #clock: Clock;
  readonly #latest = new Map<HostId, { version: number; reason: Message; untilMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  record(failed: readonly PlacedContainer[]): void {
    const untilMs = this.#clock.monotonicMs() + FAILURE_WINDOW_MS;
    for (const { hostId, version, reason } of failed) {
      if (reason === undefined || !isLocalFailure(reason)) continue;
      this.#latest.set(hostId, { version, untilMs, reason: failedBefore(fromDetail(reason)) });
    }
  }

  /** Returns the hosts on which a version failed, with the reasons. */
  of(version: number): ReadonlyMap<HostId, Message> {
    const nowMs = this.#clock.monotonicMs();
    for (const [hostId, { untilMs }] of this.#latest) if (untilMs <= nowMs) this.#latest.delete(hostId);
    const matching = [...this.#latest].filter(([, failure]) => failure.version === version);
    return new Map(matching.map(([hostId, { reason }]) => [hostId, reason]));
  }
}

export const failedBefore = (reason: Message): Message => msg('placement.failed-before', { reason });
