import type { ManifestRecord } from '../../../../protocol/schemas/images/image.ts';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { platformMismatch } from '../../../workloads/placement/core/platforms.ts';

type Labels = Readonly<Record<string, string>>;

/**
 * Identifies the images of a manifest that the hosts can run. Upstream often builds each architecture at another time, and each build
 * gives the index a new digest. Two indexes with the same key are one version.
 */
export function imageKeyOf(
  { digest, manifests }: ManifestRecord,
  hosts: readonly { readonly labels: Labels }[],
): string {
  const known = hosts.filter(({ labels }) => labels.os !== undefined && labels.arch !== undefined);
  const runnable = manifests.filter(
    ({ platform }) => platform && known.some(({ labels }) => !platformMismatch(labels, [platform])),
  );
  const digests = runnable.length > 0 ? runnable.map((each) => each.digest) : [digest];
  return hashHex(digests.sort().join());
}
