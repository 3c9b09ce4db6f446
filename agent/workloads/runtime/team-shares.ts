import type { ContainerId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { dropOldest } from '../../foundation/lib/core/drop-oldest.ts';
import type { Ledger } from '../placement/core/ledger.ts';
import type { ShareFacts } from '../placement/core/share-limits.ts';
import type { Claim } from '../placement/core/types.ts';

/** For this long after a container was removed, a new one of its app counts as its replacement. */
const REPLACEMENT_MS = 10 * 60_000;

/** The teams that share a host. */
export type HostTeams = Pick<ShareFacts, 'teamCount' | 'teamOf' | 'addressCount'>;

/** Remembers what teams have run on this host, so that a team above its share can still replace its containers. */
export class TeamShares {
  readonly #ledger: Ledger;
  readonly #teams: () => HostTeams | undefined;
  /** By app uid, oldest first. */
  readonly #freedAtMs = new Map<string, number>();
  #inherited: readonly Claim[] | undefined;

  constructor(ledger: Ledger, teams: () => HostTeams | undefined) {
    this.#ledger = ledger;
    this.#teams = teams;
  }

  factsFor(appUid: string, nowMs: number): ShareFacts | undefined {
    const teams = this.#teams();
    if (teams === undefined || teams.teamCount <= 1) {
      this.#inherited = undefined;
      return undefined;
    }
    this.#inherited ??= [...this.#ledger.claims.values()];
    const hasFreed = nowMs - (this.#freedAtMs.get(appUid) ?? -Infinity) < REPLACEMENT_MS;
    return { ...teams, inherited: this.#inherited, hasFreed };
  }

  /** Call this before a container's claim is removed from the ledger. */
  beforeFree(containerId: ContainerId, nowMs: number): void {
    const appUid = this.#ledger.claims.get(containerId)?.appUid;
    if (appUid === undefined || this.factsFor(appUid, nowMs) === undefined) return;
    this.#freedAtMs.delete(appUid);
    this.#freedAtMs.set(appUid, nowMs);
    dropOldest(this.#freedAtMs, limits.containersPerHost);
  }
}
