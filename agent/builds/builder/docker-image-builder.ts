import { setTimeout } from 'node:timers/promises';
import { ShoalError } from '../../../protocol/errors.ts';
import { STAGING_TAG_PREFIX } from '../../images/engine-pushes.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import type { Log } from '../../lib/log.ts';
import { diskOf } from './build-limiter.ts';
import { DockerApi } from './docker-api.ts';
import type { BuildRequest, ImageBuilder } from './image-builder.ts';

const CLEANUP_TIMEOUT_MS = 120_000;
/** The part of Docker's file system that the build cache may keep. */
const CACHE_SHARE = 0.1;
/** BuildKit releases the files of a stopped step some time after the request has ended. */
const PRUNE_DELAYS_MS = [1_000, 10_000];
/** Longer than any build, so an image of this age was left by an agent that crashed. */
const ABANDONED_MS = 12 * 3_600_000;

/** Implements the ImageBuilder port with the BuildKit of this host's Docker engine. */
export class DockerImageBuilder implements ImageBuilder {
  readonly #socketPath: string;
  readonly #log: Log;

  constructor(socketPath: string, log: Log) {
    this.#socketPath = socketPath;
    this.#log = log;
  }

  async build(request: BuildRequest): Promise<void> {
    const { dockerBuild } = await import('./docker-build.ts');
    let cacheShare = CACHE_SHARE;
    try {
      await dockerBuild(this.#socketPath, request);
    } catch (error) {
      if (error instanceof ShoalError && error.code === 'disk-full') cacheShare = 0;
      throw error;
    } finally {
      this.#cleanUp(request.target.tag, cacheShare).catch((error: unknown) =>
        this.#log.warn({ error }, 'could not clean up after a build'),
      );
    }
  }

  async #cleanUp(tag: string, cacheShare: number): Promise<void> {
    const docker = new DockerApi(this.#socketPath, deadlineAfter(CLEANUP_TIMEOUT_MS));
    await removeStaged(docker, tag).catch((error: unknown) =>
      this.#log.warn({ error }, 'could not remove a built image'),
    );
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

/** Removes a build's image from Docker, and abandoned ones. The build cache keeps their layers. */
async function removeStaged(docker: DockerApi, tag: string): Promise<void> {
  const images = await docker.json<{ RepoTags?: string[] }[]>('GET', '/images/json');
  for (const name of images.flatMap(({ RepoTags }) => RepoTags ?? [])) {
    if (!name.includes(`:${STAGING_TAG_PREFIX}`)) continue;
    const isAbandoned = async () => {
      const { Metadata } = await docker.json<{ Metadata: { LastTagTime: string } }>('GET', `/images/${name}/json`);
      return Date.now() - Date.parse(Metadata.LastTagTime) > ABANDONED_MS;
    };
    if (name.endsWith(`:${tag}`) || (await isAbandoned().catch(() => false)))
      await docker.json('DELETE', `/images/${name}`);
  }
}
