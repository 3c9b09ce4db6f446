import type { Clock } from '../../../foundation/lib/clock.ts';
import type { Auctioneer, PlacementRequest } from '../../placement/auctioneer.ts';
import type { AuctionOutcome, MachineReply } from '../../placement/core/auction-types.ts';
import type { StepContext } from './define-per-app.ts';
import type { DeploymentState } from './deployment-state.ts';
import type { OperationWriter } from './operation-writer.ts';

const RETRY_MS = 4_000;
/** After a wait this long, an operation's deadlines count again. */
const WAIT_MS_MAX = 3_600_000;

interface MachineWaitDeps extends StepContext {
  readonly auctioneer: Pick<Auctioneer, 'requestMachines'>;
  readonly operations: OperationWriter;
  readonly clock: Clock;
}

/** Lets the replicas of one deployment wait for the machines that a pool creates for them. */
export class MachineWait {
  readonly #deps: MachineWaitDeps;
  #wait: { readonly operationId: string; readonly sinceMs: number; readonly lastMs: number } | undefined;
  #unplacedSinceMs: number | undefined;

  constructor(deps: MachineWaitDeps) {
    this.#deps = deps;
  }

  /** True while replicas wait. That time does not count towards the deadlines of an operation. */
  get isWaiting(): boolean {
    const wait = this.#wait;
    const nowMs = this.#deps.clock.monotonicMs();
    return wait !== undefined && nowMs - wait.lastMs < 3 * RETRY_MS && nowMs - wait.sinceMs < WAIT_MS_MAX;
  }

  /** Returns the time until the next auction. */
  delayMs({ deployment }: DeploymentState): number {
    const wait = this.#wait;
    return wait?.operationId === deployment.operationId ? wait.lastMs + RETRY_MS - this.#deps.clock.monotonicMs() : 0;
  }

  reset(): void {
    this.#wait = undefined;
    this.#unplacedSinceMs = undefined;
  }

  async request(
    { deployment, operation }: DeploymentState,
    request: PlacementRequest,
    outcome: AuctionOutcome,
  ): Promise<MachineReply | undefined> {
    const { auctioneer, operations, clock, requeueAfter } = this.#deps;
    this.#unplacedSinceMs ??= clock.monotonicMs();
    const reply = await auctioneer.requestMachines(request, outcome, {
      waitedMs: clock.monotonicMs() - this.#unplacedSinceMs,
    });
    const { operationId } = deployment;
    const lastMs = clock.monotonicMs();
    const sinceMs = this.#wait?.operationId === operationId ? this.#wait.sinceMs : lastMs;
    this.#wait = reply?.isWaiting ? { operationId, sinceMs, lastMs } : undefined;
    if (!reply?.isWaiting) return reply;
    requeueAfter(RETRY_MS);
    if (operation !== undefined) await operations.setAwaitedMachines(operation, reply.reason);
    return reply;
  }
}
