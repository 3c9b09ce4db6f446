import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackupFile, BackupFolder, BackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { AccessServices } from '../../../foundation/access/index.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import { compareText } from '../../../foundation/lib/core/order.ts';
import { SharedLimit } from '../../../foundation/lib/shared-limit.ts';
import { findBackup } from '../core/backups.ts';
import { plainPath } from '../places/file-paths.ts';
import type { PlacesServices } from '../places/index.ts';
import { started } from '../places/started.ts';
import type { BackupFilesApi, FileRequest } from './api.ts';
import { backupFileRoutes } from './routes.ts';

/** Each read of a target runs restic, which can need much memory. */
const READS_MAX = 12;
const NAMED_MAX = 20;

export const backupFilesModule = { routes: [backupFileRoutes] };

/** Creates the API that lists and downloads the files in backups. */
export function createBackupFilesModule({
  access,
  catalog,
  places,
}: AccessServices & CatalogServices & PlacesServices) {
  const reads = new SharedLimit('backup-reads', READS_MAX);
  const admit = (request: FileRequest, actor: Actor, signal: AbortSignal) => {
    const { stack, backup: id, place } = request;
    const path = plainPath(request.path ?? '');
    if (path === undefined) throw new ShoalError('invalid-request', msg('archives.bad-path'));
    const record = findBackup(catalogViewOf(catalog), { stack, id }, actor);
    if (record === undefined) throw new ShoalError('not-found', msg('offsite.no-backup', { id }));
    const volume = volumeIn(record, request);
    reads.takeUntil(signal, access.tenantOf(actor, stack));
    return { path, refs: volume.refs.filter((ref) => place === undefined || ref.place === place) };
  };
  const backupFiles: BackupFilesApi['backupFiles'] = {
    async list(request, actor, signal) {
      const { path, refs } = admit(request, actor, signal);
      return places.firstOf({ refs }, (place, ref) => collect(place.list(ref, path, signal)));
    },
    async read(request, actor, signal) {
      const { path, refs } = admit(request, actor, signal);
      return places.firstOf({ refs }, async (place, ref) => {
        const { isFolder, chunks } =
          path === '' ? { isFolder: true, chunks: place.open(ref, signal) } : await place.read(ref, path, signal);
        return { isFolder, chunks: await started(chunks, signal) };
      });
    },
  };
  return { api: { backupFiles } };
}

function volumeIn({ volumes }: BackupRecord, { stack, volume }: FileRequest) {
  const fullName = volume.includes('/') ? volume : `${stack}/${volume}`;
  const names = volumes.map((each) => `${each.stack}/${each.name}`);
  const found =
    volumes[names.indexOf(fullName)] ??
    volumes.find((each) => each.database && `${each.stack}/${each.database.name}` === fullName) ??
    volumes.find((each) => each.database?.name === volume);
  if (found !== undefined) return found;
  throw new ShoalError('not-found', msg('archives.no-volume', { volume, names: names.slice(0, NAMED_MAX) }));
}

async function collect(files: AsyncIterable<BackupFile>): Promise<BackupFolder> {
  const byName = new Map<string, BackupFile>();
  for await (const file of files) if (byName.set(file.name, file).size > limits.listedBackupFiles) break;
  const items = [...byName.values()].slice(0, limits.listedBackupFiles).sort((a, b) => compareText(a.name, b.name));
  return { items, isTruncated: byName.size > items.length };
}
