import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BackupRecord, MeshBackupRecord } from '../../../../protocol/schemas/data/backups/backup.ts';
import { BackupManifest } from '../../../../protocol/schemas/data/backups/manifest.ts';
import type { StoredData } from '../../../../protocol/schemas/data/backups/stored-data.ts';
import { DATA_FORMAT } from '../../../../protocol/version.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { Archive } from '../../../foundation/lib/archive-file.ts';
import { mayPull } from '../../../images/registry/core/image-access.ts';
import { manifestRecords } from '../../../images/registry/records.ts';
import { meshBackupRecords } from '../../../storage/archives/records.ts';
import { findBackup, stacksInBackup } from '../core/backups.ts';
import { blobsOf } from '../core/coverage.ts';
import type { AnyBackup } from '../core/places.ts';
import { readDefinition } from '../definition.ts';
import { started } from '../places/started.ts';
import { readMeshArchive } from '../read-mesh-archive.ts';
import { keyLineageOf, openImageBlobs } from '../targets/manifests.ts';
import type { DownloadRequest } from './api.ts';
import type { TransferDeps } from './deps.ts';
import { describeStack } from './describe-stack.ts';
import { writeDescription, writePart, writeSummary } from './parts.ts';

interface Contents {
  /** The parts before the volumes. */
  readonly head: readonly Archive[];
  readonly volumes: readonly StoredData[];
  readonly blobs: ReadonlyMap<Digest, number>;
  readonly deniedImages: number;
}

/** Implements `TransferApi.download`. It reads the definition first, so that a place that is down fails the request. */
export async function downloadBackup(deps: TransferDeps, request: DownloadRequest, actor: Actor, signal: AbortSignal) {
  const { records } = deps;
  const { id, stack, allImages = false } = request;
  const record = stack ? findBackup(records, { stack, id }, actor) : records.get(meshBackupRecords.key(id));
  if (record === undefined) throw new ShoalError('not-found', msg('offsite.no-backup', { id }));
  const contents =
    'stack' in record ? stackContents(deps, record, actor, signal) : meshContents(deps, record, allImages, signal);
  return writeDownload(deps, record, await contents, signal);
}

const open = ({ places }: TransferDeps, data: StoredData, signal: AbortSignal) =>
  places.firstOf(data, (place, ref) => started(place.open(ref, signal), signal));

/** A backup can have images that its reader may not pull, for example those of the team that had the stack before. */
async function stackContents(
  deps: TransferDeps,
  saved: BackupRecord,
  actor: Actor,
  signal: AbortSignal,
): Promise<Contents> {
  const record = {
    ...saved,
    images: saved.images.filter(({ repository }) => mayPull(actor, repository, deps.records)),
  };
  const view = record.definition && (await readDefinition(deps, record, signal));
  return {
    head: [writeDescription(describeStack(deps, record, view), false)],
    volumes: record.volumes,
    blobs: view ? blobsOf(view.saved, record.images) : new Map(),
    deniedImages: saved.images.length - record.images.length,
  };
}

async function meshContents(deps: TransferDeps, mesh: MeshBackupRecord, allImages: boolean, signal: AbortSignal) {
  const { records, catalog, cipher } = deps;
  const stacks = stacksInBackup(records, mesh.id);
  const manifest = { version: DATA_FORMAT, lineage: keyLineageOf(cipher), mesh, stacks, images: [] };
  const { records: kept } = await readMeshArchive(await open(deps, mesh.definition, signal), manifestRecords.owns);
  const saved = kept.flatMap(({ key, value, deleted }) => (deleted ? [] : { key, value: JSON.parse(value) }));
  const pushed = saved.filter(
    ({ key, value }) => allImages && !upstreamOf(value.repository) && manifestRecords.owns(key) && records.get(key),
  );
  const images = [...stacks.flatMap((each) => each.images), ...pushed.map(({ value }) => value)];
  return {
    head: [
      writeDescription(catalog.stackNames.byId(BackupManifest, manifest), true),
      writePart({ type: 'catalog' }, await open(deps, mesh.definition, signal)),
    ],
    volumes: stacks.flatMap(({ volumes }) => volumes),
    blobs: blobsOf(overlay(records, saved), images),
    deniedImages: 0,
  };
}

/** What no place provides is left out and counted in the summary, because the rest may be all that can be saved. */
async function* writeDownload(deps: TransferDeps, record: AnyBackup, contents: Contents, signal: AbortSignal): Archive {
  const { privateBlobs, log } = deps;
  const skip = (error: unknown) => {
    if (signal.aborted || !(error instanceof ShoalError)) throw error;
    log.warn({ backup: record.id, error }, 'cannot read a part of a backup for its download');
    return undefined;
  };
  const missing = new Set<Digest>();
  let missingVolumes = 0;
  for (const part of contents.head) yield* part;
  for (const [index, volume] of contents.volumes.entries()) {
    const tar = await open(deps, volume, signal).catch(skip);
    if (tar === undefined) missingVolumes += 1;
    else yield* writePart({ type: 'volume', index }, tar);
  }
  for (const [digest, sizeBytes] of contents.blobs) {
    const content = await privateBlobs.open({ digest, sizeBytes }, signal).catch(skip);
    if (content === undefined) missing.add(digest);
    else yield* writePart({ type: 'blob', digest, sizeBytes }, content);
  }
  async function* fromTargets() {
    try {
      yield* openImageBlobs(deps, record, [...missing], signal);
    } catch (error) {
      skip(error);
    }
  }
  for await (const { content, ...blob } of fromTargets()) {
    missing.delete(blob.digest);
    yield* writePart({ type: 'blob', ...blob }, content);
  }
  yield writeSummary({ missingBlobs: missing.size + missingVolumes, deniedImages: contents.deniedImages });
}
