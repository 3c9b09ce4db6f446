import { ShoalError } from '../../../protocol/errors.ts';
import { resolvedImage } from '../../../protocol/image-reference.ts';
import type { VersionSpec } from '../../../protocol/schemas/version.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import type { AppsPlatform, ResolvedImage } from '../api.ts';

/** Time for other registries to say what an image stands for. Milliseconds; the command that follows needs its own. */
const RESOLVE_MS = 15_000;

/**
 * What the image that a request names stands for now, as commands carry it. Nothing when it names none, and when only engines
 * know it.
 *
 * @throws ShoalError as resolveImage, at `/image` or `/spec/image`
 */
export async function resolveSpec(
  platform: Pick<AppsPlatform, 'images'>,
  { spec, image }: { readonly spec?: VersionSpec; readonly image?: string },
  signal: AbortSignal,
): Promise<{ readonly resolvedImage?: string }> {
  const wanted = image ?? spec?.image;
  const pointer = image === undefined ? '/spec/image' : '/image';
  const found = wanted === undefined ? undefined : await resolveImage(platform, wanted, pointer, signal);
  return found === undefined ? {} : { resolvedImage: resolvedImage(found.repository, found.digest) };
}

/**
 * What an image stands for now; undefined when only engines know it.
 *
 * @param pointer where the request names it
 * @throws ShoalError image-not-found, upstream-denied, upstream-unavailable, invalid-request
 */
export async function resolveImage(
  platform: Pick<AppsPlatform, 'images'>,
  image: string,
  pointer: string,
  signal: AbortSignal,
): Promise<ResolvedImage | undefined> {
  const deadline = deadlineAfter(RESOLVE_MS);
  try {
    return await platform.images.resolve(image, AbortSignal.any([signal, deadline]));
  } catch (error) {
    const isLate = deadline.aborted || (error instanceof ShoalError && error.code === 'timeout');
    if (!isLate) throw error instanceof ShoalError ? refusal(error, pointer) : error;
    const detail = `No registry said in time what "${image}" stands for; nothing was changed.`;
    throw refusal(new ShoalError('upstream-unavailable', detail), pointer);
  }
}

/** Whoever resolves an image does not know where the request named it. */
function refusal(error: ShoalError, pointer: string): ShoalError {
  const detail = error.fieldErrors[0]?.detail ?? 'could not be resolved';
  return new ShoalError(error.code, error.message, { fieldErrors: [{ pointer, detail }], cause: error });
}
