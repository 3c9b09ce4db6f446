import { Compile } from 'typebox/compile';
import { ShoalError } from '../../../../protocol/errors.ts';
import { imagesOf } from '../../../../protocol/extra-containers.ts';
import { parseResolvedImage, upstreamOf } from '../../../../protocol/image-reference.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { overlay } from '../../../foundation/catalog/core/overlay.ts';
import type { AnyRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import type { StackNames } from '../../../foundation/catalog/core/stack-names.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { ByteReader } from '../../../foundation/lib/byte-reader.ts';
import { decodeRecord } from '../../../foundation/mesh/core/records/codec.ts';
import { manifestRecords, tagRecords } from '../../../images/registry/records.ts';
import { gitStackRecords } from '../../../stacks/deploys/git-records.ts';
import { chunkRecords } from '../../../stacks/deploys/records.ts';
import { copyRecords, databaseRecords, volumeRecords } from '../../../storage/volumes/records.ts';
import { routeRecords } from '../../../traffic/ingress/records.ts';
import { linksOf } from '../../../traffic/network/core/database-links.ts';
import { linkRecords } from '../../../traffic/network/records.ts';
import type { PlanContext } from '../../../workloads/apps/api.ts';
import { appRecords, fileRecords, stackRecords, versionRecords } from '../../../workloads/apps/records.ts';
import { secretRecords, secretVersionRecords } from '../../../workloads/secrets/records.ts';
import { checkFormat, damaged, entryReader } from '../archive.ts';
import { drillScheduleRecords } from '../drills/records.ts';
import type { IndexedBackup } from '../offsite/core/backup-index.ts';
import { deployedVersions } from '../offsite/core/coverage.ts';
import { readCatalog, readManifest } from '../offsite/manifests.ts';
import { targetRecords } from '../offsite/records.ts';
import { repositoryOf } from '../offsite/target-keys.ts';
import { contentsOf, type SavedStack } from './core/saved-stack.ts';
import type { StackBackupsDeps } from './deps.ts';

const KEPT_BYTES_MAX = 64 * 1024 ** 2;
const READ_MS = 10 * 60_000;
const EMPTY: CatalogView = { get: () => undefined, list: () => [] };

/** The keys of these kinds continue with the stack, and those of `appKinds` then with the app. */
const appKinds = [appRecords, versionRecords, fileRecords];
const dataKinds = [stackRecords, databaseRecords, secretRecords, secretVersionRecords, volumeRecords, copyRecords];
const stackKinds = [chunkRecords, gitStackRecords, routeRecords, linkRecords, drillScheduleRecords];
const savedKinds: readonly AnyRecordKind[] = [...appKinds, ...dataKinds, ...stackKinds];

/** Reads the records of some kinds whose path, which follows the kind in a key, is wanted. */
type Scan = (
  kinds: readonly AnyRecordKind[],
  isWanted: (path: readonly string[], kind: AnyRecordKind) => boolean,
) => Promise<Write[]>;

/** Returns a function that streams a catalog archive, and keeps only what it is asked for. Stacks have their current names. */
function scanner(stack: string, stackNames: StackNames, open: () => AsyncIterable<Uint8Array>): Scan {
  let keptBytes = 0;
  return async (kinds, isWanted) => {
    await using reader = new ByteReader(open());
    const [next, validators] = [entryReader(reader), new Map(kinds.map((kind) => [kind, Compile(kind.schema)]))];
    const header = await next();
    if (header.type !== 'shoal-backup') throw damaged();
    checkFormat(header.version);
    const writes: Write[] = [];
    for (let entry = await next(); entry.type === 'record'; entry = await next()) {
      const decoded = decodeRecord(Buffer.from(entry.record));
      if (!decoded.ok) throw damaged();
      const { deleted, value: json } = decoded.record;
      const key = stackNames.keyByName(decoded.record.key) ?? '';
      const kind = kinds.find((each) => each.owns(key));
      if (deleted || kind === undefined || !isWanted(key.split('/').slice(1), kind)) continue;
      keptBytes += json.length;
      if (keptBytes > KEPT_BYTES_MAX)
        throw new ShoalError('too-large', msg('stack-backups.too-large', { stack, max: formatBytes(KEPT_BYTES_MAX) }));
      const value = stackNames.valueOf(decoded.record);
      if (!validators.get(kind)?.Check(value)) throw damaged();
      writes.push({ key, value });
    }
    return writes;
  };
}

/** Owners, clusters and settings are those of today, so nothing is read of a stack that another team has now. */
function withSaved(current: CatalogView, writes: readonly Write[]): CatalogView {
  const saved = overlay(EMPTY, writes);
  const viewOf = (key: string) => (savedKinds.some((kind) => kind.owns(key)) ? saved : current);
  return { get: (key) => viewOf(key).get(key), list: (prefix) => viewOf(prefix).list(prefix) };
}

/** Reads a stack, its linked databases and its missing images from a backup. The caller must have checked who may read it. */
export async function readSavedStack(
  deps: StackBackupsDeps,
  stack: string,
  backup: IndexedBackup,
  context: PlanContext,
): Promise<SavedStack> {
  const { restic, cipher, clock, records: current } = deps;
  const target = current.get(targetRecords.key({ name: backup.target }));
  if (target === undefined)
    throw new ShoalError('not-found', msg('offsite-restore.no-target', { target: backup.target }));
  const late = new AbortController();
  using _timer = {
    [Symbol.dispose]: clock.every(READ_MS, () => late.abort(new ShoalError('timeout', msg('http.timeout')))),
  };
  const [repository, signal] = [repositoryOf(cipher, target), AbortSignal.any([context.signal, late.signal])];
  const manifest = await readManifest(restic, repository, backup.snapshotId, signal);
  const scan = scanner(stack, deps.catalog.stackNames, () => readCatalog(restic, repository, manifest, signal));
  const own = await scan(savedKinds, ([owner]) => owner === stack);
  const others = linksOf(withSaved(current, own), stack).flatMap(({ database }) =>
    database.stack === stack ? [] : database,
  );
  const ofDatabase = ([stack, name]: readonly string[], kind: AnyRecordKind) =>
    others.some((each) => each.stack === stack && (each.name === name || dataKinds.some((data) => data === kind)));
  const records = withSaved(current, [
    ...own,
    ...(others.length > 0 ? await scan([...appKinds, ...dataKinds], ofDatabase) : []),
  ]);
  return {
    stack,
    backup,
    records,
    ...contentsOf(records, stack, backup),
    ...(await readImages(records, backup, scan)),
  };
}

/** Returns the commands for the deployed images that the mesh no longer has. Each index follows its images. */
async function readImages(view: CatalogView, { target, snapshotId }: IndexedBackup, scan: Scan) {
  const used = deployedVersions(view)
    .flatMap(imagesOf)
    .flatMap(({ resolvedImage = '' }) => parseResolvedImage(resolvedImage) ?? [])
    .filter(({ repository }) => upstreamOf(repository) === undefined);
  const gone = used.filter(({ repository, digest }) => view.get(manifestRecords.key(repository, digest)) === undefined);
  const ofRepository = (path: readonly string[]) =>
    gone.some(({ repository }) => repository === path.slice(0, -1).join('/'));
  const saved = overlay(EMPTY, gone.length > 0 ? await scan([manifestRecords, tagRecords], ofRepository) : []);
  const images = new Map<string, CommandOf<'image.restore'>>();
  for (const { repository, digest: top } of gone) {
    const children = saved.get(manifestRecords.key(repository, top))?.manifests ?? [];
    for (const digest of [...children.map((child) => child.digest), top]) {
      const key = manifestRecords.key(repository, digest);
      const record = saved.get(key);
      if (record === undefined) continue;
      const { repository: _, pushedAt: _at, pushedBy: _by, pushedTo: _to, unneededSince: _since, ...manifest } = record;
      // The stack's files name the image by a tag, which its next deploy looks up.
      const { tag } =
        saved
          .list(tagRecords.prefix(repository))
          .find((each) => each.value.digest === digest && view.get(each.key) === undefined)?.value ?? {};
      images.set(key, { kind: 'image.restore', repository, manifest, target, snapshotId, ...(tag && { tag }) });
    }
  }
  return { usesOwnImages: used.length > 0, images: [...images.values()] };
}
