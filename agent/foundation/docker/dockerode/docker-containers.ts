import type Docker from 'dockerode';
import { ShoalError } from '../../../../protocol/errors.ts';
import { compareText } from '../../lib/core/order.ts';
import type { EngineContainer, Exec, ExecRequest, HealthcheckState } from '../engine.ts';
import { HELPER_PREFIX } from '../engine.ts';
import { canonical, canonicalFromList, healthcheckStateOf } from './canonical.ts';
import { seconds } from './create-options.ts';
import { type DockerClient, ignoreNotFound, READ_MS, undefinedIf, WRITE_MS } from './docker-client.ts';
import { isErrorResponse } from './errors.ts';
import { DockerExec } from './exec.ts';
import { endExec } from './exec-end.ts';
import type { ContainerStorage } from './storage.ts';
import { storageOf } from './storage.ts';

const EXECS_INSPECTED = 32;
/** Added to the grace period to get the timeout of a stop. */
const STOP_EXTRA_MS = 10_000;
const INSPECT_CONCURRENCY = 8;
/** Timeout for inspecting one container during a list. After it, the container's list entry is used instead. */
const LIST_INSPECT_MS = 5_000;
const NOT_MODIFIED = 304;

/** Lists, starts, stops and removes containers, and runs commands in them. */
export class DockerContainers {
  readonly #client: DockerClient;
  readonly #docker: Docker;
  /** The containers of the last list, by id. */
  #seen: ReadonlyMap<string, EngineContainer> = new Map();

  constructor(client: DockerClient) {
    this.#client = client;
    this.#docker = client.docker;
  }

  async list(signal: AbortSignal): Promise<readonly EngineContainer[]> {
    const listed = await this.#client.read(signal, (abortSignal) =>
      this.#docker.listContainers({ all: true, abortSignal }),
    );
    const found: EngineContainer[] = [];
    const queue = listed.filter(({ Names }) => !Names?.[0]?.startsWith(`/${HELPER_PREFIX}`));
    const inspectNext = async () => {
      for (let line = queue.shift(); line !== undefined; line = queue.shift()) {
        // The result is undefined if the container was removed after it was listed.
        const container = await this.#inspectListed(line, signal);
        if (container !== undefined) found.push(container);
      }
    };
    await Promise.all(Array.from({ length: INSPECT_CONCURRENCY }, inspectNext));
    this.#seen = new Map(found.map((container) => [container.engineId, container]));
    return found.sort((a, b) => compareText(a.engineId, b.engineId));
  }

  /**
   * Inspects a listed container, falling back to its list entry so that one bad container does not fail the whole list. An inspect
   * fails if the container's files are damaged. It blocks while the container starts, which is forever if a volume's server is gone.
   */
  async #inspectListed(line: Docker.ContainerInfo, signal: AbortSignal): Promise<EngineContainer | undefined> {
    try {
      return await this.#inspect(line.Id, LIST_INSPECT_MS, signal);
    } catch (error) {
      if (!(error instanceof ShoalError)) throw error;
      // If the ping times out too, the whole engine is frozen and the list fails.
      if (error.code === 'timeout') await this.#client.ping(LIST_INSPECT_MS, signal);
      else if (!isErrorResponse(error.cause)) throw error;
      return canonicalFromList(line, this.#seen.get(line.Id));
    }
  }

  inspect(engineId: string, signal: AbortSignal): Promise<EngineContainer | undefined> {
    return this.#inspect(engineId, READ_MS, signal);
  }

  async #inspect(engineId: string, timeoutMs: number, signal: AbortSignal): Promise<EngineContainer | undefined> {
    try {
      const container = this.#docker.getContainer(engineId);
      return canonical(
        await this.#client.call('read', timeoutMs, signal, (abortSignal) => container.inspect({ abortSignal })),
      );
    } catch (error) {
      return ignoreNotFound(error);
    }
  }

  async storageOf(engineId: string, hasSize: boolean, signal: AbortSignal): Promise<ContainerStorage | undefined> {
    const container = this.#docker.getContainer(engineId);
    const options = { size: hasSize };
    return this.#client
      .call('read', LIST_INSPECT_MS, signal, (abortSignal) => container.inspect({ ...options, abortSignal }))
      .then(storageOf, ignoreNotFound);
  }

  async healthcheckOf(engineId: string, signal: AbortSignal): Promise<HealthcheckState | undefined> {
    const container = this.#docker.getContainer(engineId);
    return healthcheckStateOf(await this.#client.read(signal, (abortSignal) => container.inspect({ abortSignal })));
  }

  async start(engineId: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#client.call('start', WRITE_MS, signal, (abortSignal) =>
      container.start({ abortSignal }).catch(ignoreNotModified),
    );
  }

  async wait(engineId: string, signal: AbortSignal): Promise<number> {
    const container = this.#docker.getContainer(engineId);
    // dockerode never reports a response that ends early, so the request is renewed to notice a dead engine.
    for (;;) {
      const exit = await this.#client
        .read<{ StatusCode: number }>(signal, (abortSignal) => container.wait({ abortSignal }))
        .catch((error: unknown) => undefinedIf('timeout', error));
      if (exit !== undefined) return exit.StatusCode;
    }
  }

  async stop(engineId: string, graceMs: number, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    const t = seconds(graceMs);
    await this.#client.call('change', graceMs + STOP_EXTRA_MS, signal, (abortSignal) =>
      container.stop({ t, abortSignal }).catch(ignoreNotModified),
    );
  }

  async kill(engineId: string, killSignal: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#client.call('change', READ_MS, signal, (abortSignal) =>
      container.kill({ signal: killSignal, abortSignal }),
    );
  }

  async pause(engineId: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#client.call('change', READ_MS, signal, (abortSignal) => container.pause({ abortSignal }));
  }

  async unpause(engineId: string, signal: AbortSignal): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    await this.#client.call('change', READ_MS, signal, (abortSignal) => container.unpause({ abortSignal }));
  }

  async setRestartPolicy(engineId: string, policy: string, signal: AbortSignal): Promise<void> {
    const [name, retries = 0] = policy.split(':');
    const options = { RestartPolicy: { Name: name, MaximumRetryCount: Number(retries) } };
    await this.#client.change(signal, () => this.#docker.getContainer(engineId).update(options));
  }

  async remove(
    engineId: string,
    { deletesVolumes }: { readonly deletesVolumes: boolean },
    signal: AbortSignal,
  ): Promise<void> {
    const container = this.#docker.getContainer(engineId);
    try {
      await this.#client.change(signal, (abortSignal) =>
        container.remove({ force: true, v: deletesVolumes, abortSignal }),
      );
    } catch (error) {
      // `conflict` means that another removal is already in progress.
      if (!(error instanceof ShoalError && (error.code === 'not-found' || error.code === 'conflict'))) throw error;
    }
  }

  async exec(engineId: string, request: ExecRequest, signal: AbortSignal): Promise<Exec> {
    return this.#client.call('change', READ_MS, signal, (abortSignal) =>
      DockerExec.start(this.#docker, engineId, request, abortSignal),
    );
  }

  async isExecStarting(execId: string, signal: AbortSignal): Promise<boolean> {
    const found = await this.#inspectExec(execId, signal);
    return found?.Pid === 0 && found.ExitCode === null;
  }

  async hasStartingExec(engineId: string, signal: AbortSignal): Promise<boolean> {
    const container = this.#docker.getContainer(engineId);
    const info = await this.#client
      .read(signal, (abortSignal) => container.inspect({ abortSignal }))
      .catch(ignoreNotFound);
    const ids = (info?.ExecIDs ?? []).slice(0, EXECS_INSPECTED);
    const execs = await Promise.all(ids.map((id) => this.#inspectExec(id, signal)));
    // An exec that was created but never started also has PID 0. `Running` is false for it.
    return execs.some((each) => each?.Running && each.Pid === 0);
  }

  #inspectExec(execId: string, signal: AbortSignal): Promise<Docker.ExecInspectInfo | undefined> {
    const exec = this.#docker.getExec(execId);
    return this.#client.read(signal, (abortSignal) => exec.inspect({ abortSignal })).catch(ignoreNotFound);
  }

  async endExec(execId: string, signal: AbortSignal): Promise<void> {
    try {
      await this.#client.call('change', READ_MS, signal, () => endExec(this.#docker, this.#docker.getExec(execId)));
    } catch (error) {
      ignoreNotFound(error);
    }
  }
}

/** Treats "already started" and "already stopped" as success. */
function ignoreNotModified(error: unknown): void {
  if (!(error instanceof Error && 'statusCode' in error && error.statusCode === NOT_MODIFIED)) throw error;
}
