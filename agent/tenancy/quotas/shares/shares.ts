import { ShoalError } from '../../../../protocol/errors.ts';
import type { Event } from '../../../../protocol/schemas/foundation/event.ts';
import { type SharedLimitStatus, sharedLimitNames } from '../../../../protocol/schemas/tenancy/shared-limit.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { AnyCommand } from '../../../foundation/catalog/core/command.ts';
import type { StackNames } from '../../../foundation/catalog/core/stack-names.ts';
import type { Refused, Write } from '../../../foundation/catalog/core/verdict.ts';
import { retrySlotRecords } from '../../../foundation/catalog/records.ts';
import type { SentCommand, ShareGuard } from '../../../foundation/catalog/steward.ts';
import type { EventShares } from '../../../foundation/events/event-recorder.ts';
import type { CatalogRecord } from '../../../foundation/mesh/core/records/record.ts';
import { chunkRecords } from '../../../stacks/deploys/records.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { accountOf, type Holder, holderOf } from './core/accounts.ts';
import { canUseReserve, demandsOf, isAlwaysAccepted, sumByHolder } from './core/demands.ts';
import { ShareLedger } from './core/share-ledger.ts';
import { capacityOf, chargesOf } from './core/shared-limits.ts';
import { excessOf, limitStatus, refuseOverShare, type ShareState } from './core/standing.ts';
import { isUpkeep, UpkeepRoom } from './core/upkeep.ts';
import { defineHistoryTrimmer, type HistoryTrimmerDeps } from './history-trimmer.ts';
import { LargeWrites } from './large-writes.ts';

/** Two change sets of the same stack differ slightly in size. */
const COMPRESSION_SLACK = 1.1;

/** Keeps each team and user within its share of the catalog's limits. Nothing is counted until a second team exists or a user asks. */
export class Shares implements ShareGuard, EventShares {
  readonly #deps: HistoryTrimmerDeps;
  readonly #largeWrites: LargeWrites;
  readonly #upkeepRoom = new UpkeepRoom();
  #ledger: ShareLedger | undefined;
  /** The ledger counts by name, so it starts again when these change. */
  #stackNames: StackNames | undefined;

  constructor(deps: HistoryTrimmerDeps) {
    this.#deps = deps;
    this.#largeWrites = new LargeWrites(deps, () => this.#state());
    defineHistoryTrimmer(deps, () => (this.teamCount() > 1 ? this.#state() : undefined));
  }

  teamCount(): number {
    return this.#deps.catalog.keys(teamRecords.prefix()).length;
  }

  status(): SharedLimitStatus[] {
    const state = this.#state();
    return sharedLimitNames.map((limit) => limitStatus(state, limit));
  }

  refusalOf(sent: SentCommand, writes: readonly Write[]): Refused | undefined {
    if (this.#isExempt(sent) || isAlwaysAccepted(this.#state().view, sent.command, writes)) return undefined;
    return this.#assess(sent.command, writes).refusal;
  }

  async admit(sent: SentCommand, writes: readonly Write[], response: Write, records: readonly CatalogRecord[]) {
    if (this.#isExempt(sent)) return { canStoreResponse: true };
    // Slots are reused, so they add nothing.
    const stored = retrySlotRecords.owns(response.key) ? [] : [response];
    if (isAlwaysAccepted(this.#state().view, sent.command, writes))
      return { canStoreResponse: this.#assess(sent.command, stored).refusal === undefined };
    const { demands, refusal } = this.#assess(sent.command, [...writes, ...stored]);
    if (refusal !== undefined) throw new ShoalError(refusal.code, refusal.codedDetail);
    for (const demand of demands) await this.#largeWrites.reserve(demand, records);
    return { canStoreResponse: true };
  }

  /** Checks whether these copies of deleted values fit. If all were kept, deleting would free nothing. */
  canKeepDeleted(copies: readonly Write[]): boolean {
    if (this.teamCount() <= 1) return true;
    const state = this.#state();
    const charges = copies.flatMap((copy) => chargesOf(this.#deps.catalog.changeOf(copy).after));
    return sumByHolder(state.view, charges).every((demand) => excessOf(state, demand) === undefined);
  }

  holderOfEvent(event: Pick<Event, 'stack' | 'actor'>): Holder | undefined {
    const account = this.teamCount() <= 1 ? undefined : accountOf('events', () => event);
    return account && holderOf(catalogViewOf(this.#deps.catalog), account);
  }

  hasSurplusEvents(holder: Holder): boolean {
    const state = this.#state();
    const used = excessOf(state, { limit: 'events', holder, amount: 1 })?.used ?? 0;
    // The mesh's own events can keep the timeline full, so each holder has a minimum.
    return used >= capacityOf(state.view, 'events') / 2 / state.teamCount;
  }

  #isExempt({ command, actor }: SentCommand): boolean {
    return canUseReserve(command, actor) || this.teamCount() <= 1;
  }

  #assess(command: AnyCommand, writes: readonly Write[]) {
    const state = this.#state();
    const changes = this.#lasting(command, writes).map((write) => this.#deps.catalog.changeOf(write));
    const plain = demandsOf(state, writes, changes);
    if (plain.every((demand) => excessOf(state, demand) === undefined)) return { demands: plain, refusal: undefined };
    const demands = isUpkeep(state.view, command, writes)
      ? plain.flatMap((demand) => this.#upkeepRoom.widen(state, demand))
      : plain;
    const refusals = demands.values().map((demand) => refuseOverShare(state, demand));
    return { demands, refusal: refusals.find((refusal) => refusal !== undefined) };
  }

  /** Leaves out the change set of an unchanged stack, which is deleted when the deploy ends, unless it outgrows the stored ones. */
  #lasting(command: AnyCommand, writes: readonly Write[]): readonly Write[] {
    if (command.kind !== 'stack.deploy' || command.apps.some(({ change }) => change !== 'unchanged')) return writes;
    const { catalog } = this.#deps;
    const stack = catalog.get(stackRecords.key(command.stack))?.value.deploys;
    const chunks = catalog.list(chunkRecords.prefix(command.stack));
    const storedLength = chunks.reduce((sum, { value }) => sum + value.text.length, 0);
    const { sourceDigest = stack?.sourceDigest } = command.source ?? {};
    if (
      stack?.isIncomplete ||
      sourceDigest !== stack?.sourceDigest ||
      command.content.length > storedLength * COMPRESSION_SLACK
    )
      return writes;
    return writes.filter(({ key }) => !chunkRecords.owns(key));
  }

  #state(): ShareState {
    const { catalog, clock } = this.#deps;
    if (this.#ledger === undefined || this.#stackNames !== catalog.stackNames) {
      this.#stackNames = catalog.stackNames;
      const ledger = new ShareLedger();
      catalog.observeFootprints((change) => ledger.apply(change, clock.nowMs()));
      this.#ledger = ledger;
    }
    this.#ledger.expire(clock.nowMs());
    return { view: catalogViewOf(catalog), ledger: this.#ledger, teamCount: this.teamCount() };
  }
}
