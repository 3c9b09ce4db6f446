import { expect, it } from 'vitest';
import { operationRecords } from '../../../agent/foundation/catalog/records.ts';
import { isActive } from '../../../agent/foundation/operations/core/steps.ts';
import type { Operation, SequentialRecord } from '../../../protocol/schemas/foundation/operation.ts';
import { isSequential } from '../../../protocol/schemas/foundation/operation.ts';
import type { SequentialKind, StepRecord } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { MemoryMesh } from '../../framework/memory-mesh.ts';

/** One run of an operation. */
export interface Trial {
  /** Starts the operation through this member, and returns its id. */
  start(via: number): Promise<string>;
  /** Checks that the operation has finished or was undone, and has left nothing behind. All agents run again by then. */
  check(operation: Operation): void | Promise<void>;
}

export interface EveryStepScenario {
  /** Distinguishes several scenarios of one kind. */
  readonly name?: string;
  /** Runs `play` on a mesh. Each call of `prepare` returns a new trial on that mesh, which earlier trials have used. */
  run(play: (mesh: MemoryMesh, prepare: () => Promise<Trial>) => Promise<void>): Promise<void>;
  /** Virtual time for one operation. Default: 5 minutes. */
  readonly deadlineMs?: number;
}

const faults = ['kill before', 'kill after', 'cancel after'] as const;
type Fault = (typeof faults)[number];
/** The others have declared a killed steward dead by then. */
const DOWN_MS = 9_000;
const CATCH_UP_MS = 3_000;

/**
 * Tests a kind of operation against a fault at each write that starts or ends a step. The steward is killed just before the write,
 * when the work is done but not recorded, and just after it, when the next step is recorded but not begun. Or a user cancels.
 */
export function atEveryStep(kind: SequentialKind, { name = kind, run, deadlineMs = 300_000 }: EveryStepScenario): void {
  it.each(faults)(`${name} finishes or is undone: %s each step`, (fault) =>
    run(async (mesh, prepare) => {
      const seen = new Set<string>();
      for (let hit: Hit | undefined; ; seen.add(hit.position)) {
        const trial = await prepare();
        using trap = new Trap(mesh, kind, fault, seen);
        const id = await trial.start(1).catch((error: unknown) => trap.hit?.id ?? Promise.reject(error));
        const current = () => mesh.running.find(({ number }) => !mesh.isWorker(number))?.platform.operation(id);
        await mesh.until(
          'a fault or the end',
          () => trap.hit !== undefined || current()?.finishedAt !== undefined,
          deadlineMs,
        );
        hit = trap.hit;
        if (hit !== undefined && fault !== 'cancel after') {
          await mesh.advance(DOWN_MS);
          if (mesh.host(hit.host).agent === undefined) await mesh.restart(hit.host);
          await mesh.advance(CATCH_UP_MS);
        }
        try {
          const operation = await mesh.finished(1, id, deadlineMs);
          await mesh.advance(500);
          expect(operation.problem?.code).not.toBe('internal');
          await trial.check(operation);
        } catch (cause) {
          throw new Error(`${fault} "${hit?.position}": ${summaryOf(current())}`, { cause });
        }
        if (hit === undefined) break;
      }
      expect(seen.size).toBeGreaterThan(0);
    }),
  );
}

function summaryOf(operation: Operation | undefined): string {
  const steps = operation && isSequential(operation) ? operation.steps : [];
  const lines = steps.map(
    ({ depth, name, state, since, detail = '' }) => `${since} ${'  '.repeat(depth)}${name}: ${state} ${detail}`,
  );
  return [`${operation?.state} ${operation?.problem?.detail ?? ''}`, ...lines].join('\n');
}

interface Hit {
  readonly id: string;
  readonly host: number;
  readonly position: string;
}

/** Describes where an operation is by the verbs of its steps, so that two operations of a kind have the same positions. */
function positionOf({ steps, isCommitted, problem, state }: SequentialRecord): string {
  const verbOf = ({ path }: StepRecord) => path.map((name) => name.split(' ')[0]).join('/');
  const active = steps.filter(isActive).map(verbOf);
  const flags = [isCommitted ? 'committed' : [], problem ? 'undoing' : []].flat();
  return [state, ...flags, `${steps.length - active.length} ended`, ...active.sort()].join(', ');
}

/** Causes one fault, at the first position that has had none yet. */
class Trap implements Disposable {
  hit: Hit | undefined;
  readonly #cleanup = new DisposableStack();

  constructor(mesh: MemoryMesh, kind: SequentialKind, fault: Fault, seen: ReadonlySet<string>) {
    for (const { number, agent } of mesh.running) {
      if (agent === undefined) continue;
      const { catalog, platform } = agent.services;
      const { draft, commit } = catalog;
      let due: { readonly records: unknown; readonly hit: Hit } | undefined;
      catalog.draft = (writes) => {
        const records = draft.call(catalog, writes);
        const record = writes.find(({ key }) => operationRecords.owns(key))?.value as SequentialRecord | undefined;
        const position = record?.kind === kind && record.steps.length > 0 ? positionOf(record) : undefined;
        if (record === undefined || position === undefined || seen.has(position) || this.hit || due) return records;
        due = { records, hit: { id: record.id, host: number, position } };
        if (fault === 'kill before') this.#kill(mesh, due.hit);
        return records;
      };
      catalog.commit = async (records) => {
        await commit.call(catalog, records);
        if (due?.records !== records || this.hit) return;
        if (fault === 'kill after') return this.#kill(mesh, due.hit);
        this.hit = due.hit;
        // It may have ended, or passed its point of no return.
        mesh.begin(number, platform.cancellationOf(due.hit.id)).catch(() => {});
      };
      this.#cleanup.defer(() => void Object.assign(catalog, { draft, commit }));
    }
  }

  #kill(mesh: MemoryMesh, hit: Hit): void {
    this.hit = hit;
    mesh.kill(hit.host);
  }

  [Symbol.dispose](): void {
    this.#cleanup.dispose();
  }
}
