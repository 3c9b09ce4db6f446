import type { Digest } from '../../../../protocol/digest.ts';
import { resolvedImage } from '../../../../protocol/images/image-reference.ts';
import type { BuildResult } from '../../../../protocol/schemas/stacks/build.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { Clock } from '../../../foundation/lib/clock.ts';
import type { EnginePush, PushTarget } from '../../../images/registry/engine-pushes.ts';
import type { Images } from '../../../images/registry/images.ts';
import type { ImageUser, ResolvedImage } from '../../../workloads/apps/api.ts';
import type { EngineCleaner } from '../../../workloads/runtime/engine-cleaner.ts';
import { ImageFetcher } from '../../../workloads/runtime/image-fetcher.ts';
import type { BuildInput, ImageBuilder } from './image-builder.ts';

export interface BuildImageDeps {
  readonly imageBuilder: ImageBuilder;
  readonly images: Images;
  readonly engineCleaner: EngineCleaner;
  readonly clock: Clock;
}

export type ResolveBase = (image: string) => Promise<ResolvedImage | undefined>;

/** Resolves each image once, so that a build uses the digests that were hashed even if a tag moves. */
export function baseResolver(images: Images, user: ImageUser): ResolveBase {
  const known = new Map<string, ReturnType<ResolveBase>>();
  return (image) => {
    const found = known.get(image) ?? images.platform.resolve(image, user);
    known.set(image, found);
    return found;
  };
}

export interface ImageJob extends BuildInput, Pick<EnginePush, 'builtBy'> {
  /** Pushes the result. */
  readonly actor: Actor;
  readonly resolveBase: ResolveBase;
  /** See `BuildRequest.pinFrontend`. */
  readonly resolveFrontend: ResolveBase;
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
  let baseImages: BuildResult['baseImages'] = [];
  const digest = await deps.images.pushes.push(job, async (target) => {
    baseImages = await runBuilder(deps, target, job);
  });
  return { digest, baseImages };
}

/** Builds an image on this host and pushes it to the target. Returns the base images that it used. */
export async function runBuilder(
  { imageBuilder, images, engineCleaner, clock }: BuildImageDeps,
  target: PushTarget,
  job: Omit<ImageJob, 'actor' | 'tag'>,
): Promise<BuildResult['baseImages']> {
  const { signal, cacheDigest } = job;
  using hold = engineCleaner.holdForBuild();
  const fetcher = new ImageFetcher(engineCleaner, clock, images);
  const baseImages: BuildResult['baseImages'] = [];
  const fetch = async (image: string, resolve: ResolveBase) => {
    const found = await resolve(image);
    const wanted = { image, ...(found && { resolvedImage: resolvedImage(found.repository, found.digest) }) };
    job.onLog(`Using ${image}${found === undefined ? '' : ` (${found.digest})`}\n`);
    hold.add(fetcher.engineName(wanted));
    await fetcher.ensure(wanted, () => {}, signal);
    return wanted;
  };
  hold.add(`${target.name}:${target.tag}`);
  await imageBuilder.build({
    ...job,
    target,
    labels: job.annotations,
    cacheFrom: cacheDigest && resolvedImage(target.name, cacheDigest),
    pinImage: async (image) => {
      const wanted = await fetch(image, job.resolveBase);
      if (wanted.resolvedImage !== undefined) baseImages.push({ image, resolvedImage: wanted.resolvedImage });
      return fetcher.engineName(wanted);
    },
    pinFrontend: async (image) => fetcher.engineName(await fetch(image, job.resolveFrontend)),
  });
  signal.throwIfAborted();
  return baseImages;
}
