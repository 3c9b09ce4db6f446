import { join } from 'node:path';
import { type Digest, digestParts, isDigest } from '../../../../protocol/digest.ts';

export const ALGORITHMS = ['sha256', 'sha512'] as const;
const METADATA_SUFFIX = '.meta';
const JOURNAL_SUFFIX = '.journal';

/**
 * Builds the paths inside a blob store's directory:
 *
 * - `blobs/<algorithm>/<2 hex digits>/<hex>`: a complete blob, with its `.meta` file next to it
 * - `partial/<algorithm>-<hex>`: a partial blob as a sparse file, with its `.journal` file next to it
 * - `uploads/<id>`: an upload in progress, or a small blob that is being written
 */
export class Layout {
  readonly blobs: string;
  readonly partial: string;
  readonly uploads: string;

  constructor(directory: string) {
    this.blobs = join(directory, 'blobs');
    this.partial = join(directory, 'partial');
    this.uploads = join(directory, 'uploads');
  }

  /** Returns the directory of a complete blob and its metadata. */
  blobFolder(digest: Digest): string {
    const { algorithm, hex } = digestParts(digest);
    return join(this.blobs, algorithm, hex.slice(0, 2));
  }

  blob(digest: Digest): string {
    return join(this.blobFolder(digest), digestParts(digest).hex);
  }

  metadata(digest: Digest): string {
    return this.blob(digest) + METADATA_SUFFIX;
  }

  partialBlob(digest: Digest): string {
    const { algorithm, hex } = digestParts(digest);
    return join(this.partial, `${algorithm}-${hex}`);
  }

  journal(digest: Digest): string {
    return this.partialBlob(digest) + JOURNAL_SUFFIX;
  }

  upload(id: string): string {
    return join(this.uploads, id);
  }
}

/** Parses a file name in a directory of complete blobs. Returns undefined for a name that the store did not create. */
export function blobFileOf(algorithm: string, name: string): { digest: Digest; isMetadata: boolean } | undefined {
  const isMetadata = name.endsWith(METADATA_SUFFIX);
  const digest = `${algorithm}:${isMetadata ? name.slice(0, -METADATA_SUFFIX.length) : name}`;
  return isDigest(digest) ? { digest, isMetadata } : undefined;
}

/** Returns the digest for a journal's file name, or undefined for any other name. */
export function journalDigestOf(name: string): Digest | undefined {
  if (!name.endsWith(JOURNAL_SUFFIX)) return undefined;
  const digest = name.slice(0, -JOURNAL_SUFFIX.length).replace('-', ':');
  return isDigest(digest) ? digest : undefined;
}
