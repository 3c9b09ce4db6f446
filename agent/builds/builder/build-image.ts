import type { Digest } from '../../../protocol/digest.ts';
import { resolvedImage } from '../../../protocol/image-reference.ts';
import type { BuildResult } from '../../../protocol/schemas/build.ts';
import type { ImageUser } from '../../apps/api.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import type { Engine } from '../../docker/engine.ts';
import { anonymous } from '../../images/core/image-access.ts';
import type { Images } from '../../images/images.ts';
import type { Clock } from '../../lib/clock.ts';
import { ImageFetcher } from '../../runtime/image-fetcher.ts';
import type { BuildInput, ImageBuilder } from './image-builder.ts';

export interface BuildImageDeps {
  readonly imageBuilder: ImageBuilder;
  readonly images: Images;
  readonly engine: Engine;
  readonly clock: Clock;
}

export interface ImageJob extends BuildInput {
  /** Pulls the base images and pushes the result. */
  readonly actor: Actor;
  readonly group: string;
  readonly repository: string;
  readonly tag: string;
  /** They are set on the manifest, and as labels. */
  readonly annotations: Readonly<Record<string, string>>;
  /** The result of an earlier build in the same repository. Never an image that a user has pushed: its cache could be forged. */
  readonly cacheDigest: Digest | undefined;
}

/**
 * Builds an image with an actor's rights, and stores it in the mesh's registry.
 *
 * @throws ShoalError that says why the build failed, or the signal's reason
 */
export async function buildImage(
  deps: BuildImageDeps,
  job: ImageJob,
): Promise<Pick<BuildResult, 'digest' | 'baseImages'>> {
  const { imageBuilder, images, engine, clock } = deps;
  const { actor, group, signal, cacheDigest } = job;
  const fetcher = new ImageFetcher(engine, clock, images);
  const baseImages: BuildResult['baseImages'] = [];
  const fetch = async (image: string, user: ImageUser) => {
    const found = await images.platform.resolve(image, user);
    const wanted = { image, ...(found && { resolvedImage: resolvedImage(found.repository, found.digest) }) };
    job.onLog(`Using ${image}${found === undefined ? '' : ` (${found.digest})`}\n`);
    await fetcher.ensure(wanted, () => {}, signal);
    return wanted;
  };
  const digest = await images.pushes.push(job, async (target) => {
    await imageBuilder.build({
      ...job,
      target,
      labels: job.annotations,
      cacheFrom: cacheDigest && resolvedImage(target.name, cacheDigest),
      pinImage: async (image) => {
        const wanted = await fetch(image, { actor, group, signal });
        if (wanted.resolvedImage !== undefined) baseImages.push({ image, resolvedImage: wanted.resolvedImage });
        return fetcher.engineName(wanted);
      },
      pinFrontend: async (image) => fetcher.engineName(await fetch(image, { actor: anonymous, signal })),
    });
    signal.throwIfAborted();
  });
  return { digest, baseImages };
}
