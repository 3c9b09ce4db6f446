import { createHash } from 'node:crypto';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Clock } from '../lib/clock.ts';
import { nowSinceMs } from '../lib/elapsed.ts';
import { KeyedQueue } from '../lib/keyed-queue.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import { type Catalog, catalogViewOf } from './catalog.ts';
import type { AnyCommand, CommandTable } from './core/command.ts';
import type { Actor } from './core/permission.ts';
import type { RecordKey } from './core/record-kind.ts';
import type { CatalogView, DecideContext, Refused, Verdict, Write } from './core/verdict.ts';
import { draftRows, type Row } from './draft-rows.ts';
import { type IdempotencyRecord, operationRecords, senderKey } from './records.ts';
import type { CommitOptions, Replicator } from './replicator.ts';
import { type CommandOutcome, type CommandRequest, responseKeyOf } from './request.ts';

const MAX_WAITING_PER_KEY = 256;

/** A rule over the records of several stewards, such as a team's quota. */
export interface WriteGuard {
  /** Predicts from a view of the catalog whether `admit` would refuse the writes. */
  refusalOf(writes: readonly Write[], view: CatalogView): Refused | undefined;
  /** Runs before the drafted records are stored, and may store them itself. @throws ShoalError with the reason for a refusal */
  admit(writes: readonly Write[], records: readonly CatalogRecord[]): Promise<void>;
}

export interface SentCommand {
  readonly command: AnyCommand;
  readonly actor: Actor;
}

/** Keeps the commands of each team and user within their share of the catalog. */
export interface ShareGuard {
  /** Predicts whether `admit` would refuse the writes. */
  refusalOf(sent: SentCommand, writes: readonly Write[]): Refused | undefined;
  /** A command that cleans up is admitted even if there is no room for its response. @throws ShoalError quota-exceeded */
  admit(
    sent: SentCommand,
    writes: readonly Write[],
    response: Write,
    records: readonly CatalogRecord[],
  ): Promise<{ readonly canStoreResponse: boolean }>;
}

export interface StewardDeps {
  readonly catalog: Catalog;
  readonly replicator: Pick<Replicator, 'commit' | 'commitLocally'>;
  readonly commandTable: CommandTable;
  readonly clock: Clock;
  /** False while this member catches up after a start, a freeze or a partition. It would then decide on stale data. */
  readonly isReady: () => boolean;
  readonly whenCaughtUp?: () => Promise<void>;
  /** Returns the guard that all commands and guarded changes must pass. */
  readonly guard?: () => WriteGuard;
  /** Returns the guard of shares, which all commands must pass. */
  readonly shares?: () => ShareGuard;
}

/**
 * Decides commands and applies controller writes, one at a time per steward key, and responds only after two members have the
 * result on disk. Each sender picks the steward from its own view of the mesh, so two members may briefly both act as steward.
 * The catalog's timestamps and the hosts' own checks resolve the resulting conflicts.
 */
export class Steward {
  readonly #deps: StewardDeps;
  readonly #queue = new KeyedQueue(MAX_WAITING_PER_KEY);

  constructor(deps: StewardDeps) {
    this.#deps = deps;
  }

  /** Predicts whether a guard would refuse these writes. Shares apply only to the writes of a command. */
  refusalOf(
    writes: readonly Write[],
    view = catalogViewOf(this.#deps.catalog),
    sent?: SentCommand,
  ): Refused | undefined {
    return (sent && this.#deps.shares?.().refusalOf(sent, writes)) ?? this.#deps.guard?.().refusalOf(writes, view);
  }

  /**
   * Decides a command and replicates its writes.
   *
   * @param options `isForwarded` is true if another member sent the request. That member stores the records before it responds.
   * @throws ShoalError with the code of the refusal, in which case nothing was changed
   */
  async execute(request: CommandRequest, options: { isForwarded: boolean }): Promise<CommandOutcome> {
    const { command } = request;
    const rules = this.#deps.commandTable.definitionOf(command).steward;
    if (rules === undefined) throw new ShoalError('invalid-request', msg('catalog.no-steward', { kind: command.kind }));
    return this.#queue.run(rules.stewardKey(command), async () => {
      if (!this.#deps.isReady()) throw new ShoalError('not-ready', msg('catalog.not-synced'));
      await this.merge(request.known);
      const copies = copiesOf(request, options.isForwarded, rules.excludedMember?.(command));
      return (await this.#replay(request, copies)) ?? this.#decideAndStore(request, copies);
    });
  }

  /**
   * Applies a controller's writes, in the same queue as the commands for that steward key. A write to the steward key itself is
   * marked as a follow-up, so it never overrides a user's edit. Work that was under way during a freeze or a partition waits here
   * until this member has caught up. The writes are stored together or not at all, so use `changeRows` for those of several teams.
   *
   * @param computeWrites reads the current records and returns the writes, or none if there is nothing to do
   * @param options set `isGuarded` for a change that may add containers, and `areFollowUps` if no write may override a user's edit
   */
  change(
    stewardKey: string,
    computeWrites: () => readonly Write[],
    { isGuarded = false, areFollowUps = false } = {},
  ): Promise<void> {
    return this.#queue.run(stewardKey, async () => {
      await this.#deps.whenCaughtUp?.();
      const writes = areFollowUps
        ? computeWrites().map((write) => ({ ...write, isFollowUp: true }))
        : markFollowUps(computeWrites(), stewardKey);
      if (writes.length === 0) return;
      const records = this.#deps.catalog.draft(writes);
      if (isGuarded) await this.#deps.guard?.().admit(writes, records);
      await this.#deps.replicator.commit(records);
    });
  }

  /**
   * Applies a controller's writes like `change`, for a batch that can have the rows of several teams. One bad row fails alone.
   *
   * @throws RowsRefusedError after the other rows are stored
   */
  changeRows(stewardKey: string, computeRows: () => readonly Row[]): Promise<void> {
    return this.#queue.run(stewardKey, async () => {
      await this.#deps.whenCaughtUp?.();
      const rows = computeRows().map((row) => markFollowUps([row].flat(), stewardKey));
      const { records, refused } = draftRows(this.#deps.catalog, rows);
      if (records.length > 0) await this.#deps.replicator.commit(records);
      if (refused !== undefined) throw refused;
    });
  }

  /** Stores what this host decides about its own data. It needs no other member, unless its disk is full. */
  writeOwn(writes: readonly Write[]): Promise<void> {
    return this.#deps.replicator.commitLocally(this.#deps.catalog.draft(writes));
  }

  /** Merges another member's records. A local disk failure is ignored, because that member stores them too. */
  async merge(records: readonly CatalogRecord[]): Promise<void> {
    try {
      await this.#deps.catalog.commit(records);
    } catch (error) {
      if (!(error instanceof ShoalError && error.code === 'not-stored')) throw error;
    }
  }

  /** Returns the stored response to a retried request. Replicates its records again, because the first attempt may have failed midway. */
  async #replay(request: CommandRequest, copies: CommitOptions): Promise<CommandOutcome | undefined> {
    const { catalog, replicator } = this.#deps;
    const key = responseKeyOf(request);
    const known = catalog.get(key)?.value;
    if (known === undefined) return undefined;
    if (known.requestHash !== request.requestHash) {
      if (request.slot !== undefined) return undefined;
      throw new ShoalError('idempotency-mismatch', msg('catalog.idempotency-mismatch'));
    }
    const records = this.#recordsAt([key, ...known.keys]);
    await replicator.commit(records, copies);
    return { result: { ...known.result, replayed: true }, records };
  }

  async #decideAndStore(request: CommandRequest, copies: CommitOptions): Promise<CommandOutcome> {
    const { catalog, replicator, commandTable } = this.#deps;
    const verdict = this.#decide(request);
    if (!verdict.ok) throw new ShoalError(verdict.code, verdict.codedDetail, { fieldErrors: verdict.fieldErrors });
    const before = catalog.get(verdict.primaryKey as RecordKey<unknown>);
    if (request.ifMatch !== undefined && (before?.revision ?? '') !== request.ifMatch) {
      throw new ShoalError('precondition-failed', msg('catalog.revision-mismatch'));
    }
    const drafts = catalog.draft(verdict.writes);
    const keyOf = ({ key }: CatalogRecord) => catalog.stackNames.keyByName(key) ?? key;
    const written = new Set(drafts.map(keyOf));
    // Records that the response mentions but the command did not write, such as a joined operation, must be replicated too.
    const mentioned = [
      verdict.primaryKey,
      ...(verdict.operation === undefined ? [] : [operationRecords.key(verdict.operation.id)]),
      ...(commandTable.rulesOf(request.command).responseKeys?.(verdict) ?? []),
    ];
    const others = this.#recordsAt(mentioned.filter((key) => !written.has(key)));
    const revision = drafts.find((record) => keyOf(record) === verdict.primaryKey)?.hlc ?? before?.revision;
    const result: CommandOutcome['result'] = {
      body: verdict.body,
      isNew: before === undefined,
      replayed: false,
      ...(revision === undefined ? {} : { revision }),
      ...(verdict.operation === undefined ? {} : { operationId: verdict.operation.id }),
    };
    const response: IdempotencyRecord = {
      requestHash: request.requestHash,
      result,
      keys: [...written, ...others.map(keyOf), senderKey(request.actor.id)],
    };
    const stored = { key: responseKeyOf(request), value: response };
    const { canStoreResponse = true } =
      (await this.#deps.shares?.().admit(request, verdict.writes, stored, drafts)) ?? {};
    const records = [...drafts, ...others, ...(canStoreResponse ? catalog.draft([stored]) : [])];
    await this.#deps.guard?.().admit(verdict.writes, records);
    await replicator.commit(records, copies);
    return { result, records };
  }

  #recordsAt(recordKeys: readonly string[]): CatalogRecord[] {
    return recordKeys.flatMap((key) => this.#deps.catalog.record(key) ?? []);
  }

  #decide(request: CommandRequest): Verdict {
    const { catalog, clock, commandTable } = this.#deps;
    const context: DecideContext = {
      nowMs: clock.nowMs(),
      nowSinceMs: (start) => nowSinceMs(clock, start),
      rng: () => clock.random(),
      actor: request.actor,
      acceptedBy: request.acceptedBy,
      hash: sha256,
      ...(request.tokenSecretHash === undefined ? {} : { tokenSecretHash: request.tokenSecretHash }),
    };
    return commandTable.decide(request.command, catalogViewOf(catalog), context);
  }
}

const markFollowUps = (writes: readonly Write[], stewardKey: string): Write[] =>
  writes.map((write) => ({ ...write, isFollowUp: write.key === stewardKey }));

/** @param except a member whose copy does not count */
function copiesOf({ acceptedBy }: CommandRequest, isForwarded: boolean, except: HostId | undefined): CommitOptions {
  return { copiesElsewhere: isForwarded && acceptedBy !== except ? 1 : 0, except };
}

const sha256 = (content: string | Uint8Array): string => createHash('sha256').update(content).digest('hex');
