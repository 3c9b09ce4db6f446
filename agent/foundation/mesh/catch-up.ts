import { isAlive, isDead } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import type { Clock } from '../lib/clock.ts';
import type { LivenessChange, Member } from './core/membership/state.ts';
import { timing } from './core/membership/timing.ts';
import type { GossipMessage } from './core/messages.ts';
import type { HostVersion } from './core/records/host-records.ts';
import type { MeshState } from './core/state.ts';
import { type KeyStamp, keysWanted, mayBeTruncated } from './core/sync/compare-catalog.ts';
import { olderThan } from './core/sync/compare-hosts.ts';
import { summaryOf } from './core/sync/respond.ts';

/** If no member makes contact for this long after a start or a freeze, this one goes on with what it knows. */
const ALONE_MS = 5_000;
/** It also goes on this long after contact begins, unless a large difference is still being transferred. */
const CATCH_UP_MS = 10_000;
const TRANSFER_MAX_MS = 60_000;
/** It waits this long in any case if it may have missed deletions whose tombstones are gone. */
const OUTDATED_MS = 60_000;
/** Messages that arrive this soon after contact begins prove nothing, because they may have been queued long ago. */
const FRESH_MS = 500;
const ASK_EVERY_MS = 400;
/** After this long without contact, the other members may have declared this one dead and taken over its keys. */
const SILENT_MS = timing.suspicionBaseMs;
/** For this long after a partition has healed, its other side may still report this member as dead. */
const HEALING_MS = 10_000;

/** What a peer is known to have had after contact began. A list is empty if this member had all of it. */
interface Contact {
  readonly freshAtMs: number;
  keys?: readonly KeyStamp[];
  versions?: readonly HostVersion[];
}

/** A time during which this member may lack records. All times are on the monotonic clock. */
interface Gap {
  /** The members that can end it. Default: all. */
  readonly peers: ReadonlySet<HostId> | undefined;
  readonly contacts: Map<HostId, Contact>;
  readonly beganAtMs: number;
  deadlineMs: number;
  /** True if this member may have missed deletions whose tombstones are gone. Only an equal catalog proves that it has none left. */
  isOutdated: boolean;
}

interface CatchUpDeps {
  readonly state: MeshState;
  readonly clock: Clock;
  readonly catalogClock: Pick<Clock, 'nowMs'>;
  readonly send: (to: HostId, message: GossipMessage) => void;
}

const isMissing = ({ status, incarnation }: Member): boolean => !isAlive(status) || incarnation === 0;

/**
 * Tracks whether this member's records are recent enough to act on. They are not after a start, after a freeze, and when a member
 * without a majority hears from the others again. It has caught up once it has all that one of them had at some moment since.
 * That need not be all that they have now, which a busy mesh would never allow.
 *
 * A member that stays cut off goes on with what it knows, and one that has kept its majority never waits.
 */
export class CatchUp {
  readonly #deps: CatchUpDeps;
  readonly #heardAtMs = new Map<HostId, number>();
  #gap: Gap | undefined;
  #ended = Promise.withResolvers<void>();
  #hasEndedOnce = false;
  /** Whether the last gap was outdated, and ended without a peer. */
  #hasGivenUp = false;
  /** The members that are out of reach while this one has no majority. */
  #away: ReadonlySet<HostId> | undefined;
  #tickedAtMs = Number.POSITIVE_INFINITY;
  #healedAtMs = Number.NEGATIVE_INFINITY;
  #asked = { count: 0, atMs: Number.NEGATIVE_INFINITY };

  constructor(deps: CatchUpDeps) {
    this.#deps = deps;
    this.#begin().deadlineMs = Number.POSITIVE_INFINITY;
  }

  start(): void {
    this.#begin();
  }

  /** Lets everything that waits go on. */
  stop(): void {
    this.#tickedAtMs = Number.POSITIVE_INFINITY;
    if (this.#hasEndedOnce) this.#end();
  }

  isDone(): boolean {
    this.#noticeFreeze();
    if (this.#gap !== undefined && this.#nowMs > this.#gap.deadlineMs) this.#end(this.#gap.isOutdated);
    return this.#gap === undefined || this.#deps.state.membership.members.size === 0;
  }

  /** Returns true while this member waits for deletions that it may have missed. */
  mayLackDeletions(): boolean {
    return !this.isDone() && this.#gap?.isOutdated === true;
  }

  /** Returns true while this member goes on with a catalog that it has not compared for longer than tombstones are kept. */
  servesOutdatedCatalog(): boolean {
    return this.#hasGivenUp && this.#isLongUncompared();
  }

  /** Returns false only while the agent starts. */
  wasDoneOnce(): boolean {
    return this.#hasEndedOnce || this.isDone();
  }

  /** Resolves when this member has caught up after a freeze or a partition. It does not wait while the agent starts. */
  async done(): Promise<void> {
    while (this.#hasEndedOnce && !this.isDone()) await this.#ended.promise;
  }

  onTick(): void {
    const isDone = this.isDone();
    this.#tickedAtMs = this.#nowMs;
    if (isDone || this.#hasAll()) this.#end();
    if (this.#gap === undefined) this.#away = this.#findAway();
    else this.#ask(this.#gap);
  }

  onLink(peer: HostId): void {
    this.#onContact(peer, true);
  }

  /** Call it before the message takes effect. */
  onMessage(from: HostId, message: GossipMessage): void {
    const member = this.#deps.state.membership.members.get(from);
    if (member === undefined) return;
    if (!isAlive(member.status)) this.#healedAtMs = this.#nowMs;
    const contact = this.#onContact(from, this.#isSilent(from));
    this.#heardAtMs.set(from, this.#nowMs);
    if (message.type === 'summary' && message.droppedMs > this.#deps.state.catalog.vector.seenUntilMs(from))
      this.#markOutdated();
    if (contact !== undefined && this.#nowMs >= contact.freshAtMs) this.#learn(contact, message);
  }

  /** Call it before anything acts on the change. A member may hear of the other side from one on its own side. */
  onLiveness({ hostId, status, previous }: LivenessChange): void {
    if (hostId === this.#deps.state.self) {
      // Nothing else reveals a suspended machine, whose monotonic clock stops. But members that were cut off report the same.
      const isUnexplained = this.#deps.state.membership.dead.size === 0 && this.#nowMs - this.#healedAtMs > HEALING_MS;
      if (isDead(previous) && isUnexplained && this.isDone()) this.#begin();
    } else if (isAlive(status)) {
      if (isDead(previous)) this.#healedAtMs = this.#nowMs;
      if (this.#away?.has(hostId)) this.#onContact(hostId, false);
    }
  }

  get #nowMs(): number {
    return this.#deps.clock.monotonicMs();
  }

  #isLongUncompared(): boolean {
    const { state, catalogClock } = this.#deps;
    const comparedAtMs = state.catalog.vector.seenUntilMs(state.self);
    return comparedAtMs > 0 && catalogClock.nowMs() - comparedAtMs > limits.tombstoneMs;
  }

  #markOutdated(): void {
    const gap = this.#gap;
    if (gap === undefined || gap.isOutdated) return;
    gap.isOutdated = true;
    gap.deadlineMs = Math.max(gap.deadlineMs, this.#nowMs + OUTDATED_MS);
    for (const contact of gap.contacts.values()) delete contact.keys;
  }

  #isSilent(peer: HostId): boolean {
    return this.#nowMs - (this.#heardAtMs.get(peer) ?? Number.NEGATIVE_INFINITY) >= SILENT_MS;
  }

  /** A failed roll call shows a partition long before the other side is suspected. Those on this side keep answering it. */
  #findAway(): ReadonlySet<HostId> | undefined {
    const { members, isIsolated, hasFailedRollCall } = this.#deps.state.membership;
    let missing = 0;
    for (const member of members.values()) if (isMissing(member)) missing += 1;
    if (!isIsolated && missing * 2 <= members.size) return undefined;
    const away = members
      .values()
      .filter((each) => (hasFailedRollCall || isMissing(each)) && this.#isSilent(each.hostId));
    return new Set(away.map(({ hostId }) => hostId));
  }

  #noticeFreeze(): void {
    if (this.#nowMs - this.#tickedAtMs < SILENT_MS) return;
    this.#tickedAtMs = this.#nowMs;
    const { members, dead, left } = this.#deps.state.membership;
    if (members.size > dead.size + left.size) this.#begin(this.#gap?.peers);
  }

  /** Returns what is known of the peer, if it can end a gap. */
  #onContact(peer: HostId, isNew: boolean): Contact | undefined {
    this.#noticeFreeze();
    if (this.#away?.has(peer)) {
      this.#begin(this.#away);
      this.#away = undefined;
    }
    const gap = this.#gap;
    if (gap === undefined || gap.peers?.has(peer) === false) return undefined;
    if (gap.contacts.size === 0) {
      gap.deadlineMs = Math.max(this.#nowMs + CATCH_UP_MS, gap.isOutdated ? gap.deadlineMs : 0);
      // This is the first moment at which a reply can end the gap.
      this.#deps.clock.after(FRESH_MS, () => this.#gap === gap && this.#sendSummary(peer));
    }
    if (isNew || !gap.contacts.has(peer)) gap.contacts.set(peer, { freshAtMs: this.#nowMs + FRESH_MS });
    return gap.contacts.get(peer);
  }

  /** Starts a round of anti-entropy with the next peer. */
  #ask({ contacts }: Gap): void {
    const peer = [...contacts.keys()][this.#asked.count % contacts.size];
    if (peer === undefined || this.#nowMs - this.#asked.atMs < ASK_EVERY_MS) return;
    this.#asked = { count: this.#asked.count + 1, atMs: this.#nowMs };
    this.#sendSummary(peer);
  }

  /** No summary has an empty hash, so the peer replies even if nothing differs. */
  #sendSummary(peer: HostId): void {
    this.#deps.send(peer, { ...summaryOf(this.#deps.state.view, false), liveness: '' });
  }

  /** Anti-entropy lists the peer's keys in all buckets that differ, and the versions of all its host records. */
  #learn(contact: Contact, message: GossipMessage): void {
    if (message.type === 'summary') {
      const own = summaryOf(this.#deps.state.view, false);
      if (own.catalog === message.catalog) contact.keys = [];
      if (own.hosts === message.hosts) contact.versions = [];
    } else if (message.type === 'host-versions' && !message.isReply) {
      if (!this.#hasVersions(contact)) contact.versions = message.versions;
    } else if (message.type === 'catalog-keys' && !this.#gap?.isOutdated) {
      if (mayBeTruncated(message.keys)) this.#prolong(message);
      else if (!this.#hasKeys(contact)) contact.keys = message.keys;
    } else return;
    if (this.#hasKeys(contact) && this.#hasVersions(contact)) this.#end();
  }

  #prolong(listed: Pick<Contact, 'keys'>): void {
    if (this.#gap === undefined || this.#hasKeys(listed)) return;
    this.#gap.deadlineMs = Math.min(this.#nowMs + CATCH_UP_MS, this.#gap.beganAtMs + TRANSFER_MAX_MS);
  }

  #hasAll(): boolean {
    return this.#gap?.contacts.values().some((each) => this.#hasKeys(each) && this.#hasVersions(each)) === true;
  }

  #hasKeys({ keys }: Pick<Contact, 'keys'>): boolean {
    const { state, catalogClock } = this.#deps;
    return keys !== undefined && keysWanted(state.catalog, keys, catalogClock.nowMs()).length === 0;
  }

  #hasVersions({ versions }: Contact): boolean {
    return versions !== undefined && olderThan(this.#deps.state.hosts, versions).length === 0;
  }

  #begin(peers?: ReadonlySet<HostId>): Gap {
    const beganAtMs = this.#nowMs;
    this.#gap = { peers, contacts: new Map(), beganAtMs, deadlineMs: beganAtMs + ALONE_MS, isOutdated: false };
    if (this.#isLongUncompared()) this.#markOutdated();
    return this.#gap;
  }

  #end(hasGivenUp = false): void {
    if (this.#gap === undefined) return;
    this.#hasGivenUp = hasGivenUp;
    this.#gap = undefined;
    this.#hasEndedOnce = true;
    this.#healedAtMs = this.#nowMs;
    this.#ended.resolve();
    this.#ended = Promise.withResolvers();
  }
}
