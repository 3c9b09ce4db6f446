import type { Problem } from '../../../protocol/schemas/foundation/common.ts';
import { type Client, kindOf } from '../client.ts';
import type { Operation } from '../mesh-state.ts';
import type { Run } from '../run.ts';

/** Every host has heard of the end of an operation after this long in a healthy mesh. */
const SPREAD_MS = 15_000;

/** Follows the operations. It checks that each ends once, and fails only for a reason that a user or a fault has given. */
export class OperationWatch {
  readonly #run: Run;
  readonly #ended = new Map<string, { readonly state: string; readonly atMs: number }>();
  #running: readonly Operation[] = [];

  constructor(run: Run) {
    this.#run = run;
  }

  /** Takes the operations that a member lists as running. */
  async follow(admin: Client, running: readonly Operation[]): Promise<void> {
    const { world, journal, mesh } = this.#run;
    for (const { id, kind } of running) {
      const ended = this.#ended.get(id);
      if (ended !== undefined && mesh.isHealthy && world.nowMs() > ended.atMs + SPREAD_MS)
        journal.fail(
          'ended stays ended',
          `${kind} runs again${this.#cause}`,
          `${admin.host} runs ${id}, which had ${ended.state}`,
        );
    }
    for (const operation of running) this.#run.waits.checkRunning(operation);
    const gone = this.#running.filter(({ id }) => !this.#ended.has(id) && running.every((other) => other.id !== id));
    this.#running = running;
    for (const { id } of gone) {
      const operation = await admin.get('getOperation', { params: { operation: id } });
      if (operation !== undefined && operation.state !== 'running') this.#end(operation);
    }
  }

  /** Checks the result of every operation, also of those that were too short to be seen running. The mesh must be settled. */
  async checkResults(): Promise<void> {
    const { journal } = this.#run;
    const admin = this.#run.admin();
    for (const operation of await admin.list('listOperations')) {
      const { id, kind, state, problem } = operation;
      if (!this.#ended.has(id) && state !== 'running') this.#end(operation);
      // One whose change has lost in a partition may be superseded.
      if (this.#ended.get(id)?.state === 'succeeded' && problem !== undefined && problem.code !== 'superseded')
        journal.fail('ended stays ended', `${kind} fails after its success${this.#cause}`, `${id}: ${problem?.detail}`);
    }
  }

  get #cause(): string {
    return this.#run.mesh.wasSplitSince(0) ? ', after a partition' : '';
  }

  #end(operation: Operation): void {
    const { id, kind, state, problem, createdAt, finishedAt = createdAt } = operation;
    const { world, journal, mesh, waits } = this.#run;
    waits.checkEnded(operation);
    this.#ended.set(id, { state, atMs: world.nowMs() });
    journal.trace(`${kind} ${id} ${state} ${problem?.detail ?? ''}`);
    journal.count(`${kind} ${state}`);
    if (problem?.code === 'superseded' && mesh.wasSplitSince(world.nowMs()))
      journal.count('operation superseded in a partition');
    if (problem !== undefined) this.#judge(kind, id, problem, createdAt, finishedAt);
  }

  #judge(kind: string, name: string, problem: Problem, from: string, until: string): void {
    const { journal, mesh } = this.#run;
    const wasHealthy = mesh.wasHealthy(Date.parse(from) - mesh.clockErrorMs, Date.parse(until) + mesh.clockErrorMs);
    // A deadline passes if an app crashes, or if a user has cordoned its hosts.
    const isServerError = problem.status >= 500 && problem.code !== 'timeout';
    if (wasHealthy && isServerError)
      journal.fail('no server error', `${kind} ${kindOf(problem)}`, `${name} has failed: ${problem.detail}`);
  }
}
