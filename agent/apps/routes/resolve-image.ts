import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { resolvedImage } from '../../../protocol/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Version, VersionSpec } from '../../../protocol/schemas/version.ts';
import { deadlineAfter } from '../../lib/deadline-after.ts';
import type { AppsPlatform, ResolvedImage } from '../api.ts';

/** The timeout for resolving an image at an upstream registry. The command that follows has its own timeout. */
const RESOLVE_MS = 15_000;

/** The query parameter of requests that create a version from an earlier one. */
export const keepImageQuery = {
  keepImageOf: Type.Optional(
    Type.String({
      pattern: '^[1-9][0-9]{0,8}$',
      description:
        'A version number. If that version names the same image, its digest is kept even if the tag has moved.',
    }),
  ),
};

/** Returns the version that `keepImageOf` names. @throws ShoalError not-found */
export function versionToKeep(
  platform: Pick<AppsPlatform, 'versions'>,
  { group, app }: { readonly group: string; readonly app: string },
  version: string | undefined,
): Version | undefined {
  if (version === undefined) return undefined;
  const found = platform.versions(group, app).find(({ number }) => number === Number(version));
  if (found === undefined) throw new ShoalError('not-found', msg('apps.version-not-found', { group, app, version }));
  return found;
}

/**
 * Resolves the image of a request to the `resolvedImage` and `platforms` of a command. Returns no field if the request has no image, or if
 * the image exists only in Docker engines.
 *
 * @param kept a version whose digest is used if it names the same image
 * @throws ShoalError like `resolveImage`, with a pointer to `/image` or `/spec/image`
 */
export async function resolveSpec(
  platform: Pick<AppsPlatform, 'images'>,
  { spec, image }: { readonly spec?: VersionSpec; readonly image?: string },
  signal: AbortSignal,
  kept?: Version,
): Promise<Pick<Version, 'resolvedImage' | 'platforms'>> {
  const wanted = image ?? spec?.image;
  if (kept?.resolvedImage !== undefined && kept.spec.image === wanted)
    return { resolvedImage: kept.resolvedImage, ...platformsOf(kept) };
  const pointer = image === undefined ? '/spec/image' : '/image';
  const found = wanted === undefined ? undefined : await resolveImage(platform, wanted, pointer, signal);
  return found === undefined
    ? {}
    : { resolvedImage: resolvedImage(found.repository, found.digest), ...platformsOf(found) };
}

const platformsOf = ({ platforms }: Pick<Version, 'platforms'>) => (platforms === undefined ? {} : { platforms });

/**
 * Resolves an image to its current digest. Returns undefined if the image exists only in Docker engines.
 *
 * @param pointer the JSON pointer to the image in the request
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
    throw refusal(new ShoalError('upstream-unavailable', msg('apps.resolve-timed-out', { image })), pointer);
  }
}

/** Points the error at the image field of the request, which the resolver does not know. */
function refusal(error: ShoalError, pointer: string): ShoalError {
  const detail = error.fieldErrors[0]?.detail ?? msg('apps.field-unresolved');
  return new ShoalError(error.code, error.codedMessage, { fieldErrors: [{ pointer, detail }], cause: error });
}
