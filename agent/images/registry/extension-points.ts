import { definePoint } from '../../foundation/lib/extensions.ts';
import type { ImageUse } from '../../workloads/runtime/core/image-digests.ts';

/** An implementation yields undefined for a record that it cannot read. No pushed image is collected then. */
export const imageUses = definePoint<() => Iterable<ImageUse | undefined>>({
  name: 'registry.imageUses',
  description: 'Lists images that garbage collection must keep, besides those of app versions and containers',
});
