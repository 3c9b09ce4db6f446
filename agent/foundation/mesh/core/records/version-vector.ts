import type { HostId } from '../../../../../protocol/ids.ts';
import { limits } from '../../../../../protocol/limits.ts';
import { hashHex } from '../../../lib/core/hash.ts';
import { hlcAuthor, hlcMs } from './hlc.ts';
import type { CatalogRecord, Hlc } from './record.ts';
import { RETENTION_STEP_MS } from './retention.ts';

/** A record gets its timestamp a moment before it is merged, so a comparison proves nothing about this last period. */
const IN_FLIGHT_MS = 5_000;
/** The most authors that are tracked, including former members. */
export const AUTHORS_MAX = 4 * limits.members;
/** The most dots of one author. The earliest are kept, because an author that has gone away holds those versions. */
const DOTS_MAX = 256;

/** Says that a member has had every record that `hostId` had at `untilMs`. */
export interface SeenUntil {
  readonly hostId: HostId;
  readonly untilMs: number;
}

/** The form in which members exchange their vectors. */
export interface SharedVector {
  readonly seen: readonly SeenUntil[];
  readonly droppedMs: number;
}

/** The form in which a member stores its vector. */
export interface StoredVector extends SharedVector {
  readonly dots: readonly (readonly [author: HostId, dots: readonly string[]])[];
  readonly latestMs: number;
}

/** Names a version by its millisecond and its key, so follow-ups share the dot of the write that they follow. */
const dotOf = (key: string, hlc: Hlc): Hlc => `${hlc.slice(0, hlc.indexOf('-'))}-${hashHex(key)}` as Hlc;

/**
 * Remembers which writes this member has seen, also after it has dropped their records. It is a version vector with dots (Almeida,
 * Shoker and Baquero 2018, "Delta state replicated data types"), whose entries are times in milliseconds since the Unix epoch.
 *
 * - An entry advances only when two catalogs are equal, which proves that each member has all that the other has.
 * - A *dot* is a single replaced version that the entry of its author does not cover yet. It matters if the author goes away just then.
 * - Former members have no entry for long. What they wrote is covered by the earliest entry of the present members.
 */
export class VersionVector {
  /** The latest time at which a record was deleted whose tombstone is gone, here or on a member that had an equal catalog. */
  droppedMs = 0;
  readonly #untilMs = new Map<HostId, number>();
  readonly #dots = new Map<HostId, Set<Hlc>>();
  /** This member comes first. Empty until the mesh has started. */
  #members: readonly HostId[] = [];
  #earliestMs = 0;
  /** The latest time that this member's clock has shown. */
  #latestMs = 0;
  #isSetBack = false;

  /** Returns the time until which this member has had every record that a host had. For itself, that is its last comparison. */
  seenUntilMs(hostId: HostId): number {
    return Math.max(this.#untilMs.get(hostId) ?? 0, this.#earliestMs);
  }

  get hasEveryMember(): boolean {
    return this.#earliestMs > 0;
  }

  /** Returns the time until which a missing record can count as deleted. */
  get forgottenUntilMs(): number {
    return this.#isSetBack ? 0 : this.droppedMs;
  }

  /** Checks whether this member has replaced a version of the key that has the millisecond of `hlc`. */
  hasDot(key: string, hlc: Hlc): boolean {
    return this.#dots.get(hlcAuthor(hlc))?.has(dotOf(key, hlc)) === true;
  }

  setMembers(self: HostId, others: readonly HostId[]): void {
    this.#members = [self, ...others.filter((hostId) => hostId !== self)];
    this.#prune();
  }

  /** Notes the versions that a stored record has replaced. */
  noteAncestors({ key, ancestors }: CatalogRecord): void {
    for (const hlc of ancestors) {
      const author = hlcAuthor(hlc);
      if (hlcMs(hlc) < this.seenUntilMs(author)) continue;
      const dots = this.#dots.get(author) ?? new Set();
      if (this.#dots.size < AUTHORS_MAX) this.#dots.set(author, dots);
      if (dots.size < DOTS_MAX) dots.add(dotOf(key, hlc));
    }
  }

  noteDropped(deletedAtMs: number): void {
    this.droppedMs = Math.max(this.droppedMs, deletedAtMs);
  }

  /**
   * Follows the clock. If it is set back, records may have expired too early, so their absence proves nothing until the next
   * comparison. The only member of a mesh has no peer, and is always up to date.
   */
  noteTime(nowMs: number): void {
    this.#latestMs = Math.max(this.#latestMs, nowMs);
    this.#isSetBack = nowMs < this.#latestMs - RETENTION_STEP_MS;
    const [self] = this.#members;
    if (self === undefined || this.#members.length > 1) return;
    if (Math.abs(nowMs - this.seenUntilMs(self)) > RETENTION_STEP_MS) this.noteEqual(nowMs);
  }

  /** Notes that a peer's catalog equals this one now, and takes over what its vector proves. Times in the future prove nothing. */
  noteEqual(nowMs: number, theirs: SharedVector = { seen: [], droppedMs: 0 }): void {
    const isPlausible = (ms: number) => ms <= nowMs + limits.clockAheadMs;
    for (const [hostId, untilMs] of this.#untilMs) if (!isPlausible(untilMs)) this.#untilMs.delete(hostId);
    for (const { hostId, untilMs } of [...this.#ownEntryAt(nowMs), ...theirs.seen])
      if (isPlausible(untilMs) && untilMs > (this.#untilMs.get(hostId) ?? 0)) this.#untilMs.set(hostId, untilMs);
    this.droppedMs = Math.max(0, ...[this.droppedMs, theirs.droppedMs].filter(isPlausible));
    this.#latestMs = nowMs;
    this.#isSetBack = false;
    this.#prune();
  }

  /** Forgets everything, because the catalog may have lost records that were not deleted. */
  clear(): void {
    this.#untilMs.clear();
    this.#dots.clear();
    this.droppedMs = 0;
    this.#earliestMs = 0;
  }

  /** Returns the vector for a peer whose catalog is equal to this one now. */
  toShared(nowMs: number): SharedVector {
    return { seen: [...this.#ownEntryAt(nowMs), ...this.#entries()].slice(0, AUTHORS_MAX), droppedMs: this.droppedMs };
  }

  toStored(): StoredVector {
    const dots = Array.from(this.#dots, ([author, each]) => [author, [...each]] as const);
    return { seen: this.#entries(), droppedMs: this.droppedMs, dots, latestMs: this.#latestMs };
  }

  /** Call it before the records are loaded. */
  load({ seen, droppedMs, dots, latestMs }: StoredVector): void {
    for (const { hostId, untilMs } of seen) this.#untilMs.set(hostId, untilMs);
    for (const [author, each] of dots) this.#dots.set(author, new Set(each as readonly Hlc[]));
    this.droppedMs = droppedMs;
    this.#latestMs = latestMs;
  }

  /** The latest entries come first, so that a limit drops those of former members. */
  #entries(): SeenUntil[] {
    const entries = Array.from(this.#untilMs, ([hostId, untilMs]) => ({ hostId, untilMs }));
    return entries.sort((a, b) => b.untilMs - a.untilMs).slice(0, AUTHORS_MAX);
  }

  #ownEntryAt(nowMs: number): SeenUntil[] {
    const untilMs = Math.max(0, Math.floor(nowMs) - IN_FLIGHT_MS);
    return this.#members.slice(0, 1).map((hostId) => ({ hostId, untilMs }));
  }

  /** Drops the dots and the entries of former members that others cover. */
  #prune(): void {
    const members = new Set(this.#members);
    if (members.size === 0) return;
    this.#earliestMs = Math.min(...this.#members.map((hostId) => this.#untilMs.get(hostId) ?? 0));
    for (const [hostId, untilMs] of this.#untilMs)
      if (!members.has(hostId) && untilMs <= this.#earliestMs) this.#untilMs.delete(hostId);
    for (const [author, dots] of this.#dots) {
      const untilMs = this.seenUntilMs(author);
      for (const dot of dots) if (hlcMs(dot) < untilMs) dots.delete(dot);
      if (dots.size === 0) this.#dots.delete(author);
    }
  }
}
