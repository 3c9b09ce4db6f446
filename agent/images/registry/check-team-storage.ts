import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { listOwners } from '../../foundation/access/core/access.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { quotaOfOwner } from '../../workloads/apps/core/team-quota.ts';

/**
 * Refuses an upload that would exceed the quota of the namespace's team, so that layers without a manifest cannot fill the disk.
 * The `quotas` module checks the manifest. @throws ShoalError quota-exceeded
 */
export function checkTeamStorage(
  catalog: Pick<Catalog, 'get' | 'list' | 'listReadable'>,
  namespace: string,
  addedBytes: number,
  usedBytesIn: (namespace: string) => number,
): void {
  const quota = quotaOfOwner(catalogViewOf(catalog), 'namespace', namespace);
  if (quota?.imageBytes === undefined) return;
  const { team, imageBytes } = quota;
  const owned = listOwners(catalogViewOf(catalog), 'namespace').filter((each) => each.team === team);
  const usedBytes = owned.reduce((sum, { name }) => sum + usedBytesIn(name), 0);
  if (usedBytes + addedBytes <= imageBytes) return;
  const sizes = {
    quota: formatBytes(imageBytes),
    used: formatBytes(usedBytes),
    after: formatBytes(usedBytes + addedBytes),
  };
  throw new ShoalError('quota-exceeded', msg('quotas.images-exceeded', { team, ...sizes }));
}
