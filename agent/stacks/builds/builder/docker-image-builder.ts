import { setTimeout } from 'node:timers/promises';
import { ShoalError } from '../../../../protocol/errors.ts';
import { deadlineAfter } from '../../../foundation/lib/deadline-after.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import type { Dataplane } from '../../../traffic/network/dataplane.ts';
import { diskOf } from './build-limiter.ts';
import { DockerApi } from './docker-api.ts';
import type { BuildRequest, ImageBuilder } from './image-builder.ts';
import { StepNetwork } from './step-network.ts';

const CLEANUP_TIMEOUT_MS = 120_000;
/** The part of Docker's file system that the build cache may keep. */
const CACHE_SHARE = 0.1;
/** BuildKit releases the files of a stopped step some time after the request has ended. */
const PRUNE_DELAYS_MS = [1_000, 10_000];

/** Implements the ImageBuilder port with the BuildKit of this host's Docker engine. */
export class DockerImageBuilder implements ImageBuilder {
  readonly #socketPath: string;
  readonly #markers = new Set<string>();
  readonly #network: StepNetwork;
  readonly #log: Log;

  /** @param dataplane undefined if the container network is turned off on this host */
  constructor(socketPath: string, dataplane: Dataplane | undefined, log: Log) {
    this.#network = new StepNetwork(socketPath, dataplane);
    this.#socketPath = socketPath;
    this.#log = log;
  }

  async build(request: BuildRequest): Promise<void> {
    const { dockerBuild } = await import('./docker-build.ts');
    let cacheShare = CACHE_SHARE;
    try {
      await dockerBuild(this.#socketPath, request, this.#markers, this.#network);
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'disk-full') cacheShare = 0;
      throw error;
    } finally {
      this.#cleanUp(request.target, cacheShare).catch((error: unknown) =>
        this.#log.warn({ error }, 'could not clean up after a build'),
      );
    }
  }

  async #cleanUp({ name, tag }: BuildRequest['target'], cacheShare: number): Promise<void> {
    const docker = new DockerApi(this.#socketPath, deadlineAfter(CLEANUP_TIMEOUT_MS));
    // A failed build has no image. `EngineCleaner` removes one that stays.
    const ignore = (error: unknown) => this.#log.debug({ error }, 'could not remove a built image');
    await docker.json('DELETE', `/images/${name}:${tag}`).catch(ignore);
    const { DockerRootDir } = await docker.json<{ DockerRootDir: string }>('GET', '/info');
    const keptBytes = String(Math.round((await diskOf(DockerRootDir)).totalBytes * cacheShare));
    for (const delayMs of PRUNE_DELAYS_MS) {
      await setTimeout(delayMs, undefined, { ref: false });
      // Docker 28 renamed the parameter.
      await docker.json('POST', '/build/prune', {
        all: 'true',
        'keep-storage': keptBytes,
        'reserved-space': keptBytes,
      });
    }
  }
}
