/** How many bytes per second a host takes into its history. */
const HOST_BYTES_PER_S = 2 * 1024 ** 2;
/** A container can write this much at once. It is the size of Docker's own log, so that catching up with it loses nothing. */
const BURST_BYTES = 10 * 1024 ** 2;
const REFILL_MS = 1_000;

/**
 * Divides a host's rate between containers. Teams that are logging get equal shares, and so do the containers of a team. A container
 * may exceed its share while the host has room, so together they can reach twice the rate.
 */
export class RateBudget {
  readonly #debts = new Map<string, { readonly team: string; bytes: number }>();
  #hostBytes = 0;
  #refilledMs = 0;

  spend(container: string, team: string, bytes: number, nowMs: number): void {
    this.#refill(nowMs);
    const debt = this.#debts.get(container) ?? { team, bytes: 0 };
    this.#debts.set(container, debt);
    debt.bytes = Math.min(BURST_BYTES, debt.bytes + bytes);
    this.#hostBytes = Math.min(BURST_BYTES, this.#hostBytes + bytes);
  }

  hasRoom(container: string, nowMs: number): boolean {
    this.#refill(nowMs);
    return this.#hostBytes < BURST_BYTES || (this.#debts.get(container)?.bytes ?? 0) < BURST_BYTES;
  }

  #refill(nowMs: number): void {
    if (nowMs - this.#refilledMs < REFILL_MS) return;
    const bytes = (HOST_BYTES_PER_S * (nowMs - this.#refilledMs)) / 1_000;
    this.#refilledMs = nowMs;
    this.#hostBytes = Math.max(0, this.#hostBytes - bytes);
    const teams = Map.groupBy(this.#debts, ([, { team }]) => team);
    for (const debts of teams.values()) {
      for (const [container, debt] of debts) {
        debt.bytes -= bytes / teams.size / debts.length;
        if (debt.bytes <= 0) this.#debts.delete(container);
      }
    }
  }
}
