import type { ResolvedSpec, Version } from '../../../protocol/schemas/version.ts';

/** Returns the spec that hosts run for a version, with its memory defaults and its image digest filled in. */
export const resolvedSpec = ({
  spec,
  memoryBytes,
  memoryLimitBytes = spec.memoryBytes,
  resolvedImage,
}: Pick<Version, 'spec' | 'memoryBytes' | 'memoryLimitBytes' | 'resolvedImage'>): ResolvedSpec => ({
  ...spec,
  ...(memoryLimitBytes === undefined ? {} : { memoryBytes: memoryLimitBytes }),
  ...(memoryBytes === memoryLimitBytes ? {} : { memoryReservationBytes: memoryBytes }),
  ...(resolvedImage === undefined ? {} : { resolvedImage }),
});
