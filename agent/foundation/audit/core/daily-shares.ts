import type { Tenant } from '../../../../protocol/schemas/foundation/tenant.ts';
import { shareOf } from '../../lib/core/share.ts';
import type { Attempt } from './attempt.ts';
import { CHAIN_BYTES_MAX, type ChainKind, endOfDayMs } from './segments.ts';

/** The time, host, sequence number and hashes of a line. */
const LINE_OVERHEAD_BYTES = 360;

/** Divides what a chain can grow by in one day if no entry is to be deleted before its retention ends. */
export class DailyShares {
  readonly #kind: ChainKind;
  readonly #usedBytes = new Map<string, number>();
  #totalBytes = 0;
  #endMs = 0;

  constructor(kind: ChainKind) {
    this.#kind = kind;
  }

  /** Counts an entry and returns true, unless it exceeds the share of its team or user. */
  admit(attempt: Attempt, tenant: Tenant, retentionDays: number, nowMs: number): boolean {
    const {
      user,
      teams: [team = ''],
      isAdmin,
      teamCount,
    } = tenant;
    if (endOfDayMs(nowMs) !== this.#endMs) {
      this.#endMs = endOfDayMs(nowMs);
      this.#usedBytes.clear();
      this.#totalBytes = 0;
    }
    if (isAdmin) return true;
    const sizeBytes = new TextEncoder().encode(JSON.stringify(attempt)).length + LINE_OVERHEAD_BYTES;
    const capacity = CHAIN_BYTES_MAX[this.#kind] / (retentionDays + 1);
    const keys = { team: `team ${team}`, user: `user ${user}` };
    const usedBy = (key: string) => this.#usedBytes.get(key) ?? 0;
    for (const holder of ['team', 'user'] as const) {
      const used = usedBy(keys[holder]);
      if (used + sizeBytes > shareOf({ capacity, usedByOthers: this.#totalBytes - used, holder, teamCount }))
        return false;
    }
    for (const key of Object.values(keys)) this.#usedBytes.set(key, usedBy(key) + sizeBytes);
    this.#totalBytes += sizeBytes;
    return true;
  }
}
