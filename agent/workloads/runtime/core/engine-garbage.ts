import type { Digest } from '../../../../protocol/digest.ts';
import { parseImageReference } from '../../../../protocol/images/image-reference.ts';
import type { ListedImage } from '../../../foundation/docker/core/engine-usage.ts';

/** The local name of the image that `pause-image.ts` builds. Change the tag whenever its content changes. */
export const PAUSE_IMAGE = 'shoal-pause:1';

/** Starts the temporary tag under which a build pushes its image. */
export const STAGING_TAG_PREFIX = 'shoal__staging-';

/** What decides whether an image may be removed. */
export interface ImageFacts {
  /** The references that were absent until Shoal pulled them, with how long each has been unused. */
  readonly pulled: ReadonlyMap<string, number>;
  /** The references that running pulls and builds use. */
  readonly held: ReadonlySet<string>;
  /** The digests of all containers in any state, of deployed versions, and of those that a rollback would restore. */
  readonly needed: ReadonlySet<Digest>;
}

const isStagingTag = (reference: string): boolean => reference.includes(`:${STAGING_TAG_PREFIX}`);

/** Checks whether Shoal has created every reference of an image. Docker adds a digest to a staging tag when it pushes it. */
export function isOwnImage({ references }: ListedImage, pulled: ImageFacts['pulled']): boolean {
  const staged = references.filter(isStagingTag).map((tag) => `${tag.slice(0, tag.lastIndexOf(':'))}@`);
  const isOwn = (reference: string) =>
    pulled.has(reference) || isStagingTag(reference) || staged.some((name) => reference.startsWith(name));
  return references.length > 0 && references.every(isOwn);
}

/** Checks whether something uses a reference now, or may do so without warning. */
export function isInUse(reference: string, { held, needed }: Omit<ImageFacts, 'pulled'>): boolean {
  const digest = parseImageReference(reference)?.digest;
  return held.has(reference) || (digest !== undefined && needed.has(digest));
}

/** Decides whether an image may be removed: Shoal has created it, and nothing has used it for `graceMs`. */
export const isGarbage = (image: ListedImage, facts: ImageFacts, graceMs: number): boolean =>
  isOwnImage(image, facts.pulled) &&
  image.references.every((each) => !isInUse(each, facts) && (facts.pulled.get(each) ?? graceMs) >= graceMs);
