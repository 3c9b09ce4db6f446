import { createHash } from 'node:crypto';
import { ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import type { Clock } from '../lib/clock.ts';
import { KeyedQueue } from '../lib/keyed-queue.ts';
import type { CatalogRecord } from '../mesh/core/records/record.ts';
import { type Catalog, catalogViewOf } from './catalog.ts';
import type { CommandTable } from './core/command.ts';
import type { RecordKey } from './core/record-kind.ts';
import type { DecideContext, Verdict, Write } from './core/verdict.ts';
import { type IdempotencyRecord, operationRecords } from './records.ts';
import type { CommitOptions, Replicator } from './replicator.ts';
import { type CommandOutcome, type CommandRequest, responseKeyOf } from './request.ts';

const MAX_WAITING_PER_KEY = 256;

export interface StewardDeps {
  readonly catalog: Catalog;
  readonly replicator: Pick<Replicator, 'commit'>;
  readonly commandTable: CommandTable;
  readonly clock: Clock;
  /** False until this member has compared its catalog with another's (or is alone): it would decide on old facts. */
  readonly isReady: () => boolean;
}

/**
 * Decides commands and changes records one after the other per steward key, and answers only when W members have the
 * result on disk. Whoever asks has chosen this member by its own view; two members that both decide for a moment are
 * sorted out by the catalog's clock and by the hosts' own checks.
 */
export class Steward {
  readonly #deps: StewardDeps;
  readonly #queue = new KeyedQueue(MAX_WAITING_PER_KEY);

  constructor(deps: StewardDeps) {
    this.#deps = deps;
  }

  /**
   * @param options whether the asking member is another one, which stores the records before it answers its client
   * @throws ShoalError with the code of the refusal; nothing is changed then
   */
  async execute(request: CommandRequest, options: { isForwarded: boolean }): Promise<CommandOutcome> {
    const { command } = request;
    const rules = this.#deps.commandTable.definitionOf(command).steward;
    if (rules === undefined)
      throw new ShoalError('invalid-request', `The command ${command.kind} is not decided by a steward.`);
    return this.#queue.run(rules.stewardKey(command), async () => {
      if (!this.#deps.isReady()) throw new ShoalError('not-ready', 'This member has not caught up with the mesh yet');
      await this.#learn(request.known);
      const copies = copiesOf(request, options.isForwarded, rules.excludedMember?.(command));
      return (await this.#replay(request, copies)) ?? this.#decideAndStore(request, copies);
    });
  }

  /**
   * Changes records of one steward key in step with its commands, by itself: that of the key follows what people said of it last.
   *
   * @param draw reads the current records and returns the writes; none means nothing to do
   */
  change(stewardKey: string, draw: () => readonly Write[]): Promise<void> {
    return this.#queue.run(stewardKey, async () => {
      const writes = draw().map((write) => ({ ...write, isFollowUp: write.key === stewardKey }));
      if (writes.length > 0) await this.#deps.replicator.commit(this.#deps.catalog.draft(writes));
    });
  }

  /** Whoever asks has these records on its disk, so they need not get to this one's. */
  async #learn(records: readonly CatalogRecord[]): Promise<void> {
    try {
      await this.#deps.catalog.commit(records);
    } catch (error) {
      if (!(error instanceof ShoalError && error.code === 'not-stored')) throw error;
    }
  }

  /** The first answer to this Idempotency-Key again. It is stored again too: the first try may have died half way. */
  async #replay(request: CommandRequest, copies: CommitOptions): Promise<CommandOutcome | undefined> {
    const { catalog, replicator } = this.#deps;
    const key = responseKeyOf(request);
    const known = catalog.get(key)?.value;
    if (known === undefined) return undefined;
    if (known.requestHash !== request.requestHash) {
      if (request.slot !== undefined) return undefined;
      const detail = 'This Idempotency-Key was used with another request; use a new one.';
      throw new ShoalError('idempotency-mismatch', detail);
    }
    const records = this.#held([key, ...known.keys]);
    await replicator.commit(records, copies);
    return { result: { ...known.result, replayed: true }, records };
  }

  async #decideAndStore(request: CommandRequest, copies: CommitOptions): Promise<CommandOutcome> {
    const { catalog, replicator, commandTable } = this.#deps;
    const verdict = this.#decide(request);
    if (!verdict.ok) throw new ShoalError(verdict.code, verdict.codedDetail, { fieldErrors: verdict.fieldErrors });
    const before = catalog.get(verdict.primaryKey as RecordKey<unknown>);
    if (request.ifMatch !== undefined && before?.revision !== request.ifMatch) {
      throw new ShoalError('precondition-failed', 'It was changed meanwhile; read it again and repeat the change.');
    }
    const drafts = catalog.draft(verdict.writes);
    const written = new Set(drafts.map(({ key }) => key));
    // What the answer speaks of without writing it, such as an operation that was joined, has to be safe as well.
    const mentioned = [
      verdict.primaryKey,
      ...(verdict.operation === undefined ? [] : [operationRecords.key(verdict.operation.id)]),
      ...(commandTable.rulesOf(request.command).responseKeys?.(verdict) ?? []),
    ];
    const others = this.#held(mentioned.filter((key) => !written.has(key)));
    const revision = drafts.find((record) => record.key === verdict.primaryKey)?.hlc ?? before?.revision;
    const result: CommandOutcome['result'] = {
      body: verdict.body,
      isNew: before === undefined,
      replayed: false,
      ...(revision === undefined ? {} : { revision }),
      ...(verdict.operation === undefined ? {} : { operationId: verdict.operation.id }),
    };
    const memory: IdempotencyRecord = {
      requestHash: request.requestHash,
      result,
      keys: [...drafts, ...others].map((record) => record.key),
    };
    const records = [...drafts, ...others, ...catalog.draft([{ key: responseKeyOf(request), value: memory }])];
    await replicator.commit(records, copies);
    return { result, records };
  }

  #held(recordKeys: readonly string[]): CatalogRecord[] {
    return recordKeys.flatMap((key) => this.#deps.catalog.record(key) ?? []);
  }

  #decide(request: CommandRequest): Verdict {
    const { catalog, clock, commandTable } = this.#deps;
    const context: DecideContext = {
      nowMs: clock.nowMs(),
      rng: () => clock.random(),
      actorId: request.actor.id,
      acceptedBy: request.acceptedBy,
      hash: sha256,
      ...(request.tokenSecretHash === undefined ? {} : { tokenSecretHash: request.tokenSecretHash }),
    };
    return commandTable.decide(request.command, catalogViewOf(catalog), context);
  }
}

/** @param except a member whose copy does not count */
function copiesOf({ acceptedBy }: CommandRequest, isForwarded: boolean, except: HostId | undefined): CommitOptions {
  return { copiesElsewhere: isForwarded && acceptedBy !== except ? 1 : 0, except };
}

const sha256 = (content: string | Uint8Array): string => createHash('sha256').update(content).digest('hex');
