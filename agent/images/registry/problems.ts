import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import { PINNED_SHARE_MAX } from '../../../protocol/schemas/images/image.ts';
import type { Replication } from '../../../protocol/schemas/images/registry-storage.ts';
import { formatBytes } from '../../../protocol/units.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { repositoryResource } from './core/image-access.ts';

/** A host's image store is reported when its pinned images reach this share of their limit. */
const ALMOST_FULL = 0.9;

/** Finds the hosts that cannot take new images, and the replications that fail. */
export function* findImageProblems({ view }: CheckedState, replications: readonly Replication[]): Generator<Finding> {
  for (const { hostId, name: host, status, record } of view.hosts()) {
    if (!isAlive(status) || record?.blobs === undefined) continue;
    const { pinnedBytes, quotaBytes, diskFreeBytes } = record.blobs;
    const kind = 'image.store-full';
    const limitBytes = quotaBytes * PINNED_SHARE_MAX;
    const params = { host, used: formatBytes(pinnedBytes), limit: formatBytes(limitBytes) };
    const next = { operation: 'getDiskUsage', query: { host } } as const;
    if (diskFreeBytes === 0) yield { kind, hostId, next, message: msg('problems.no-image-space', { host }) };
    else if (pinnedBytes > limitBytes * ALMOST_FULL)
      yield { kind, hostId, message: msg('problems.image-store-full', params) };
  }
  for (const { repository, failures } of replications)
    for (const failure of failures.slice(0, 1))
      yield {
        kind: 'image.replication',
        subject: repository,
        resource: repositoryResource(repository),
        message: msg('problems.replication', { image: failure.tag ? `${repository}:${failure.tag}` : repository }),
        evidence: fromDetail(failure),
      };
}
