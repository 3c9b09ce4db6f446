import Type from 'typebox';
import type { Catalog } from '../../../../agent/foundation/catalog/catalog.ts';
import type { Write } from '../../../../agent/foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../../agent/foundation/catalog/records.ts';
import { SecretCipher } from '../../../../agent/foundation/catalog/secret-cipher.ts';
import { MEMBER_ABILITIES } from '../../../../agent/foundation/hosts/core/host-abilities.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import type { ControllerDefinition } from '../../../../agent/foundation/lib/controllers/controller.ts';
import { KeyedQueue } from '../../../../agent/foundation/lib/keyed-queue.ts';
import { operationWrite } from '../../../../agent/foundation/operations/core/lifecycle.ts';
import { operationType } from '../../../../agent/foundation/operations/core/operation-type.ts';
import { HostTasks } from '../../../../agent/foundation/operations/host-tasks.ts';
import type { Op } from '../../../../agent/foundation/operations/op.ts';
import { defineOperation, type OperationKind } from '../../../../agent/foundation/operations/operation-kind.ts';
import { presentSequential } from '../../../../agent/foundation/operations/present-sequential.ts';
import { type OperationsDeps, runOperations } from '../../../../agent/foundation/operations/run-operations.ts';
import { RunningOperations } from '../../../../agent/foundation/operations/running-operations.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId, OperationId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import type { SequentialRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { hostA, hostB, newWorld, validateRecord } from '../../../framework/model-world.ts';

const anyInput = operationType('verify', Type.Object({}));

/** Returns a kind whose function a test writes. */
export const kindOf = (run: (op: Op<object>) => Promise<void>): OperationKind =>
  defineOperation(anyInput, { stewardKey: () => 'key', run });

/** Runs one operation on the real engine, with a catalog in memory, and one agent that stands for the host of every task. */
export class EngineFixture {
  readonly clock = new FakeClock();
  readonly cipher = new SecretCipher(new Uint8Array(32));
  readonly commandKeys: string[] = [];
  /** The host of the tasks. */
  readonly host = { status: 'alive' as Liveness, isReady: true, hasRecord: true, isCutOff: false, calls: 0 };
  /** Answers in place of that host. */
  forgedResponse: object | undefined;
  /** Fails every write before it is computed. */
  writeError: ShoalError | undefined;
  readonly sent: unknown[] = [];
  writes = 0;
  largestBytes = 0;
  readonly #kind: OperationKind;
  readonly #world = newWorld();
  readonly #queue = new KeyedQueue(256);
  readonly #listeners = new Set<(keys: readonly string[]) => void>();
  readonly #handlers = new Map<string, (request: unknown) => Promise<unknown>>();
  #stored: { key: string; revision: string; value: SequentialRecord };
  #run = { abort: new AbortController(), done: Promise.resolve() as Promise<unknown> };

  constructor(kind: OperationKind, fields: Partial<SequentialRecord> = {}) {
    this.#kind = kind;
    const value: SequentialRecord = {
      id: `op_${'0'.repeat(26)}` as OperationId,
      kind: 'verify',
      state: 'running',
      title: { detail: 'test' },
      subject: { type: 'mesh' },
      createdAt: new Date(this.clock.nowMs()).toISOString(),
      actor: 'admin',
      actorRole: 'admin',
      acceptedBy: hostA,
      input: {},
      steps: [],
      ...fields,
    };
    this.#stored = { key: operationRecords.key(value.id), revision: hostA, value };
  }

  get record(): SequentialRecord {
    return this.#stored.value;
  }

  /** The stored steps, as `name: state`. */
  get states(): string[] {
    return this.record.steps.map(({ path, state }) => `${path.join('/')}: ${state}`);
  }

  /** The number of timers and catalog listeners. */
  get leftovers(): number {
    return this.clock.pending + this.#listeners.size;
  }

  get shown() {
    return presentSequential(this.#deps(hostA), this.record);
  }

  /** Lets a member run the operation for a time. */
  async start(ms = 100, hostId = hostA): Promise<void> {
    const abort = new AbortController();
    const define = ({ reconcile }: ControllerDefinition) => {
      this.#run = { abort, done: Promise.resolve(reconcile(this.record.id, abort.signal)) };
      return { wake() {}, wakeAll() {} };
    };
    runOperations({ ...this.#deps(hostId), controllers: { define } as unknown as OperationsDeps['controllers'] });
    await this.clock.advance(ms);
  }

  /** Stops the run, as the loss of its steward does. It resolves when the run has returned. */
  interrupt(): Promise<unknown> {
    this.#run.abort.abort();
    return this.#run.done;
  }

  /** Lets another member continue. */
  async takeOver(ms = 100): Promise<void> {
    void this.interrupt();
    await this.start(ms, hostB);
  }

  /** Changes the record in the queue of its steward, as a command does. */
  change(fields: Partial<SequentialRecord>, author = this.#stored.revision): Promise<void> {
    return this.#queue.run('key', async () => this.#store([operationWrite({ ...this.record, ...fields })], author));
  }

  async cancel(ms = 100): Promise<void> {
    await this.change({ cancelRequested: true });
    await this.clock.advance(ms);
  }

  /** Starts an agent process on the host of the tasks. It replaces the previous one as soon as it serves a task. */
  startHost(): HostTasks {
    const get = () => (this.host.hasRecord ? this.#stored : undefined);
    return new HostTasks({
      ...this.#deps(hostB),
      catalog: { get } as unknown as OperationsDeps['catalog'],
      isReady: () => this.host.isReady,
    });
  }

  #store([write]: readonly Write[], revision: string): void {
    const json = JSON.stringify(write?.value);
    this.writes += 1;
    this.largestBytes = Math.max(this.largestBytes, Buffer.byteLength(json));
    const invalid =
      this.largestBytes > limits.recordBytes ? 'too large' : validateRecord(this.#stored.key, JSON.parse(json));
    if (invalid !== undefined) throw new Error(`the record cannot be stored: ${JSON.stringify(invalid)}`);
    this.#stored = { ...this.#stored, revision, value: JSON.parse(json) };
    for (const listener of this.#listeners) listener([this.#stored.key]);
  }

  #deps(hostId: HostId): OperationsDeps {
    const catalog = {
      get: () => this.#stored,
      onChange: (listener: (keys: readonly string[]) => void) => {
        this.#listeners.add(listener);
        return () => this.#listeners.delete(listener);
      },
    };
    const calls = {
      serve: ({ method }: { method: string }, handle: (request: unknown) => Promise<unknown>) =>
        this.#handlers.set(method, handle),
      call: async (_to: HostId, { method }: { method: string }, request: unknown) => {
        this.host.calls += 1;
        if (this.host.isCutOff) throw new ShoalError('host-unreachable', verbatim('no connection'));
        return this.forgedResponse ?? this.#handlers.get(method)?.(request);
      },
    };
    const deps = {
      hostId,
      clock: this.clock,
      cipher: this.cipher,
      catalog,
      calls,
      records: this.#world,
      runningOperations: new RunningOperations(catalog as unknown as Catalog),
      senders: new WeakMap(),
      kindOf: () => this.#kind,
      isReady: () => true,
      mesh: { hasEveryRecord: () => true, whenCaughtUp: async () => {} },
      hostChanges: { liveness: { on() {} } },
      events: { record() {} },
      log: { error() {} },
      view: {
        conditions: () => ({ majority: true }),
        host: () => this.host,
        abilitiesOf: () => MEMBER_ABILITIES,
        hosts: () => [],
        nameOf: () => 'h2',
        stewardOf: () => hostId,
      },
      steward: {
        change: (key: string, writes: () => Write[]) =>
          this.writeError
            ? Promise.reject(this.writeError)
            : this.#queue.run(key, async () => this.#store(writes(), hostId)),
      },
      runner: {
        run: async (command: unknown, { idempotencyKey }: { idempotencyKey: string }) => {
          this.sent.push(command);
          this.commandKeys.push(idempotencyKey);
          return {};
        },
      },
    } as unknown as OperationsDeps;
    return { ...deps, hostTasks: new HostTasks(deps) };
  }
}
