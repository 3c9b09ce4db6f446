import { limits } from '../../../../protocol/limits.ts';
import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { BackupRecord, Omitted } from '../../../../protocol/schemas/data/backups/backup.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { inventoryOf } from '../../../stacks/deploys/core/inventory.ts';
import { deployedVersions } from '../../../stacks/deploys/core/stack-data.ts';
import { gitStackRecords } from '../../../stacks/deploys/git-records.ts';
import { volumeRecords } from '../../../storage/volumes/records.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { scheduleKeyOf } from '../schedules/records.ts';

/** Lists the settings of a saved stack that its upload will lack. Its source creates its own volumes and networks again. */
export function omittedOf(saved: CatalogView, stack: string): Omitted[] {
  const own = inventoryOf(saved, stack);
  const omitted: Omitted[] = [];
  if (saved.get(scheduleKeyOf(stack))) omitted.push({ kind: 'schedule' });
  if (saved.get(gitStackRecords.key(stack))) omitted.push({ kind: 'git' });
  const networks = deployedVersions(saved, stack).flatMap(({ spec }) => spec.networks ?? []);
  for (const name of new Set(networks.map((each) => each.name)))
    if (saved.get(networkRecords.key(name)) && !own.networks.includes(name)) omitted.push({ kind: 'network', name });
  for (const { value } of saved.list(volumeRecords.prefix(stack))) {
    if (isRemote(value) && !own.volumes.includes(value.name)) omitted.push({ kind: 'volume', name: value.name });
    if (value.backupCommand) omitted.push({ kind: 'backup-command', name: value.name });
  }
  return omitted.slice(0, limits.backupVolumes);
}

const codes = {
  volume: 'backups.omitted-volumes',
  network: 'backups.omitted-networks',
  'backup-command': 'backups.omitted-commands',
} as const;

/** Says what an upload leaves out, and how to get it back. */
export const describeOmitted = ({ omitted = [] }: BackupRecord) =>
  [...Map.groupBy(omitted, ({ kind }) => kind)].map(([kind, all]) => {
    if (kind === 'git') return toDetail(msg('restores.git-left-out'));
    if (kind === 'schedule') return toDetail(msg('backups.omitted-schedule'));
    return toDetail(msg(codes[kind], { names: all.flatMap(({ name }) => name ?? []) }), 2_048);
  });
