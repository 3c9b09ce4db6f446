import { ShoalError } from '../../../protocol/errors.ts';
import type { ContainerId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Engine } from '../../foundation/docker/engine.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { pause } from '../../foundation/lib/pause.ts';
import type { ManagedContainer, Running } from './core/container.ts';
import type { ContainerEvent } from './core/messages.ts';
import type { Prober } from './prober.ts';

/** Reads become rarer, because each new output is sent to all hosts. */
const DELAY = { firstMs: 2_000, factor: 1.2, maxMs: 30_000 } as const;
const OUTPUT_LENGTH = 300;

export interface CheckOutputReaderDeps {
  readonly engine: Pick<Engine, 'inspect'>;
  readonly prober: Pick<Prober, 'listeningPorts'>;
  readonly clock: Clock;
  readonly apply: (containerId: ContainerId, event: ContainerEvent) => void;
}

const unreadyRunOf = ({ lifecycle, checkedBy }: ManagedContainer): Running | undefined =>
  checkedBy === 'engine' && lifecycle.phase === 'running' && !lifecycle.isReady ? lifecycle : undefined;

/** Reads the output of Docker's health checks while a container is not healthy. Docker's events do not contain it. */
export class CheckOutputReader {
  readonly #deps: CheckOutputReaderDeps;
  readonly #stopped = new AbortController();
  readonly #polled = new Set<ManagedContainer>();

  constructor(deps: CheckOutputReaderDeps) {
    this.#deps = deps;
  }

  stop(): void {
    this.#stopped.abort();
  }

  /** Must be called after each change of a container. */
  follow(container: ManagedContainer): void {
    if (unreadyRunOf(container) !== undefined && !this.#polled.has(container)) void this.#poll(container);
  }

  async #poll(container: ManagedContainer): Promise<void> {
    const { signal } = this.#stopped;
    this.#polled.add(container);
    for (let delayMs: number = DELAY.firstMs; ; delayMs = Math.min(DELAY.maxMs, Math.round(delayMs * DELAY.factor))) {
      await pause(this.#deps.clock, delayMs, signal);
      const run = unreadyRunOf(container);
      if (run === undefined || signal.aborted) break;
      await this.#read(container.identity.containerId, run).catch((error: unknown) => {
        if (!(error instanceof ShoalError || signal.aborted)) throw error;
      });
    }
    this.#polled.delete(container);
  }

  async #read(containerId: ContainerId, { engineId, issuedAtMs: runMs }: Running): Promise<void> {
    const { signal } = this.#stopped;
    const { failedCheck, pid } = (await this.#deps.engine.inspect(engineId, signal)) ?? {};
    if (failedCheck === undefined || signal.aborted) return;
    const code = failedCheck.exitCode;
    const output = failedCheck.output
      .replace(/[\s\p{C}]+/gu, ' ')
      .trim()
      .slice(-OUTPUT_LENGTH)
      .toWellFormed();
    const detail =
      output === '' ? msg('runtime.check-no-output', { code }) : msg('runtime.check-output', { code, output });
    const listening = pid === undefined ? undefined : await this.#deps.prober.listeningPorts(pid);
    if (!signal.aborted) this.#deps.apply(containerId, { type: 'check-output', runMs, detail, listening });
  }
}
