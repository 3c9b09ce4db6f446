import type { ResolvedSpec, Version } from '../../../protocol/schemas/version.ts';

/** What a version comes to. Without a digest it is what it was before there were any, so that hashes stay. */
export const resolvedSpec = ({
  spec,
  memoryBytes,
  resolvedImage,
}: Pick<Version, 'spec' | 'memoryBytes' | 'resolvedImage'>): ResolvedSpec => ({
  ...spec,
  memoryBytes,
  ...(resolvedImage === undefined ? {} : { resolvedImage }),
});
