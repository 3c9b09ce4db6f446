import { posix } from 'node:path';
import Type from 'typebox';
import { ShoalError } from '../../../../../protocol/errors.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { BackupFile } from '../../../../../protocol/schemas/data/backups/backup.ts';
import { fileRestore } from '../../../../../protocol/schemas/data/backups/restore.ts';
import type { DataRef } from '../../../../../protocol/schemas/data/backups/stored-data.ts';
import { Bytes, Name, VolumeName } from '../../../../../protocol/schemas/foundation/common.ts';
import type { SeedEntry } from '../../../../../protocol/schemas/storage/seed.ts';
import { defineCall } from '../../../../foundation/mesh/define-call.ts';
import { currentCopy } from '../../../../storage/volumes/core/copies.ts';
import type { DataHost } from '../../../../storage/volumes/data-host.ts';
import { noFile, requireExactName } from '../../places/file-paths.ts';
import type { Place } from '../../places/place.ts';
import { foldersOf, obstacleTo } from '../core/files.ts';
import type { RestoreDeps } from '../deps.ts';

/** Asks a volume's host, or the member that acts for it, for the size of a file. There is none if the file does not exist. */
export const measureFileCall = defineCall('restores.measure-file', {
  request: Type.Object({ stack: Name, volume: VolumeName, path: fileRestore.path }),
  response: Type.Object({ sizeBytes: Type.Optional(Bytes) }),
  timeoutMs: 20_000,
});

export function serveFileMeasures({ calls, records, view, dataHosts }: RestoreDeps): void {
  calls.serve(measureFileCall, async ({ stack, volume, path }, { signal }) => {
    const copy = currentCopy(records, stack, volume);
    if (copy === undefined || view.taskHostOf(copy.hostId, calls.hostId) !== calls.hostId)
      throw new ShoalError('conflict', msg('volumes.not-here', { volume: `${stack}/${volume}` }));
    const file = (await inspectLive(dataHosts.of(copy.hostId), copy.dockerName, path, signal)).get(path);
    return file ? { sizeBytes: file.sizeBytes } : {};
  });
}

/** Returns what exists along a path in a live volume, by path. @throws ShoalError conflict if no file can be written there */
export async function inspectLive(
  host: DataHost,
  dockerName: string,
  path: string,
  signal: AbortSignal,
): Promise<Map<string, SeedEntry>> {
  const paths = new Map(['.', ...foldersOf(path), path].map((each) => [each, []]));
  const live = await host.volumeFiles.inspect(dockerName, paths, signal);
  const obstacle = obstacleTo(path, live);
  if (obstacle !== undefined) throw new ShoalError('conflict', obstacle);
  return new Map(live.map((each) => [each.path, each]));
}

/** Describes a path in a stored volume. It lists the parent, because the list of a folder lacks the folder itself. @throws ShoalError not-found */
export async function findSaved(place: Place, ref: DataRef, path: string, signal: AbortSignal): Promise<BackupFile> {
  requireExactName(path);
  const name = posix.basename(path);
  let found: BackupFile | undefined;
  for await (const each of place.list(ref, foldersOf(path).at(-1) ?? '', signal)) if (each.name === name) found = each;
  if (found === undefined) throw noFile(path);
  return found;
}
