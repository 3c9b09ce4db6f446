import { Compile } from 'typebox/compile';
import { errors, ShoalError } from '../../../../protocol/errors.ts';
import { ByteReader } from '../../../../protocol/foundation/byte-reader.ts';
import { backupIdOf } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackedUpVolume, BackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import { IN_MESH, type StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { type Archive, fromArchiveFile } from '../../../foundation/lib/archive-file.ts';
import { dropWrites } from '../../../storage/archives/core/drop-writes.ts';
import { damaged } from '../archive.ts';
import { backupFailure, withFailures } from '../core/places.ts';
import { refuseTooMany } from '../core/start-backup.ts';
import { definitionOf } from '../definition.ts';
import { storeEach } from '../deps.ts';
import type { Content } from '../places/place.ts';
import { paths } from '../places/restic/layout.ts';
import type { Upload } from './api.ts';
import { PortableStack } from './core/portable-stack.ts';
import type { TransferDeps } from './deps.ts';
import { checkUnique, importDefinition } from './import-definition.ts';
import { readDownload } from './parts.ts';
import { UploadedImages } from './uploaded-images.ts';

type Put = (content: Content) => Promise<StoredData>;

/** Implements `TransferApi.upload`. If it fails, it frees what it has stored. */
export async function uploadBackup(deps: TransferDeps, upload: Upload, file: Archive): Promise<string> {
  const { records, places, runner, meshId, log } = deps;
  const { stack, volume, createdAt, actor, signal } = upload;
  const id = backupIdOf(upload.id);
  const refusal = refuseTooMany(records, stack, [IN_MESH]);
  if (refusal?.ok === false) throw new ShoalError(refusal.code, refusal.codedDetail);
  await using undo = new AsyncDisposableStack();
  const put: Put = async (content) => {
    const data = await places.get(IN_MESH).put(content, { backupId: id, stack, signal });
    undo.defer(() =>
      storeEach(deps, dropWrites([data]), (write) => write).catch((error: unknown) =>
        log.warn({ error }, 'could not free a failed upload; garbage collection will'),
      ),
    );
    return data;
  };
  const record: BackupRecord = {
    id,
    stack,
    meshId,
    cause: 'upload',
    takenAt: createdAt,
    createdBy: actor.id,
    places: [IN_MESH],
    failed: [],
    leftOut: [],
    images: [],
    ...(await (volume ? storeVolume(deps, upload, volume, file, put) : storeStack(deps, upload, file, put, undo))),
  };
  try {
    await runner.run({ kind: 'backup.add', stack, record: withFailures(record, []) }, { actor, signal });
  } catch (error) {
    // Without a clear refusal the backup may exist, so only garbage collection may free its data.
    if (signal.aborted || !(error instanceof ShoalError) || errors[error.code].retryable) undo.move();
    throw error;
  }
  undo.move();
  return id;
}

async function storeVolume(
  { hostId, view }: TransferDeps,
  { stack, createdAt }: Upload,
  name: string,
  file: Archive,
  put: Put,
) {
  const settings = { sharing: name.includes('@') ? 'per-replica' : 'shared', createdAt } as const;
  const data = await put({ tar: fromArchiveFile(file), volume: { stack, name } });
  return {
    only: [name],
    volumes: [{ ...data, stack, name, hostId, hostName: view.nameOf(hostId), isEmpty: false, settings }],
  };
}

/** The description is checked before the first byte is stored. */
async function storeStack(deps: TransferDeps, upload: Upload, file: Archive, put: Put, undo: AsyncDisposableStack) {
  const { stack, createdAt, onHeldSize } = upload;
  await using reader = new ByteReader(file);
  const { description, parts } = await readDownload(reader, 'stack', onHeldSize);
  const given = parseStack(description);
  const images = new UploadedImages(deps, upload, given.images);
  await images.authorize();
  const writes = given.definition && importDefinition(deps, upload, given, given.definition);
  const wanted = new Map(given.volumes.entries());
  const volumes: BackedUpVolume[] = [];
  for await (const part of parts) {
    if (part.type === 'blob') {
      await images.receive(part, part.content);
      continue;
    }
    const volume = part.type === 'volume' && wanted.get(part.index);
    if (!volume) throw damaged();
    wanted.delete(part.index);
    volumes.push({
      ...volume,
      ...(await put({ tar: part.content, volume: { stack, name: volume.name } })),
      stack,
      hostId: deps.hostId,
    });
  }
  await images.push(undo);
  // A restore can start a database on this image without a pin, so the uploader must be allowed to use it.
  const databases = [...volumes.flatMap(({ database }) => database ?? []), ...(given.definition?.databases ?? [])];
  for (const image of new Set(databases.map((each) => each.image))) await deps.images.platform.resolve(image, upload);
  const missing = images.missing();
  const pushed = given.images.filter(({ repository }) => !missing.includes(repository));
  const chunks = writes && ReadableStream.from(definitionOf(deps, writes, pushed));
  const lacking = [
    ...given.failed.filter(({ kind }) => kind === 'volume'),
    ...[...wanted.values()].map(({ name }) => ({ kind: 'volume', name }) as const),
    ...missing.map((name) => ({ kind: 'images', name }) as const),
  ];
  return {
    volumes,
    takenAt: Date.parse(given.takenAt) < Date.parse(createdAt) ? given.takenAt : createdAt,
    leftOut: given.leftOut.map((each) => ({ ...each, stack })),
    omitted: given.omitted ?? [],
    failed: lacking.map(({ kind, name }) => backupFailure(kind, { stack, name }, msg('backups.not-in-file'))),
    images: pushed.map(({ repository, digest }) => ({ repository, digest })),
    ...(given.only && { only: given.volumes.map(({ name }) => name) }),
    ...(chunks && { definition: await put({ path: paths.definition, chunks }) }),
  };
}

function parseStack(description: unknown): PortableStack {
  const validator = Compile(PortableStack);
  if (!validator.Check(description)) throw damaged();
  const stack = validator.Clean(description) as PortableStack;
  checkUnique(stack.volumes.map(({ name }) => name));
  return stack;
}
