import { Compile } from 'typebox/compile';
import { ShoalError } from '../../../protocol/errors.ts';
import { ByteReader } from '../../../protocol/foundation/byte-reader.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { BackupRecord } from '../../../protocol/schemas/data/backups/backup.ts';
import type { DataRef } from '../../../protocol/schemas/data/backups/stored-data.ts';
import { formatBytes } from '../../../protocol/units.ts';
import { DATA_FORMAT } from '../../../protocol/version.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { EMPTY_VIEW, overlay } from '../../foundation/catalog/core/overlay.ts';
import type { AnyRecordKind, KeyPrefix } from '../../foundation/catalog/core/record-kind.ts';
import type { StackNames } from '../../foundation/catalog/core/stack-names.ts';
import { keysUnder } from '../../foundation/catalog/core/values-under.ts';
import { type CatalogView, timestamp, type Write } from '../../foundation/catalog/core/verdict.ts';
import { meshKeyRecords } from '../../foundation/keys/records.ts';
import { deadlineAfter } from '../../foundation/lib/deadline-after.ts';
import { newCatalog } from '../../foundation/mesh/core/records/catalog.ts';
import { decodeRecord, encodeRecord } from '../../foundation/mesh/core/records/codec.ts';
import { draft } from '../../foundation/mesh/core/records/draft.ts';
import type { CatalogRecord } from '../../foundation/mesh/core/records/record.ts';
import { storedRecords } from '../../foundation/mesh/mesh-disk.ts';
import { migrateSaved } from '../../foundation/migrations/core/migrate.ts';
import { manifestRecords, tagRecords } from '../../images/registry/records.ts';
import { gitStackRecords } from '../../stacks/deploys/git-records.ts';
import { updatePolicyRecords } from '../../stacks/deploys/image-update-records.ts';
import { chunkRecords, settingsRecords } from '../../stacks/deploys/records.ts';
import { copyRecords, databaseRecords, volumeRecords } from '../../storage/volumes/records.ts';
import { routeRecords } from '../../traffic/ingress/records.ts';
import { linksOf } from '../../traffic/network/core/database-links.ts';
import { linkRecords, networkRecords } from '../../traffic/network/records.ts';
import { appRecords, fileRecords, stackRecords, versionRecords } from '../../workloads/apps/records.ts';
import { secretRecords, secretVersionRecords } from '../../workloads/secrets/records.ts';
import { withSingleServers } from '../databases/ha/core/single-servers.ts';
import { checkFormat, damaged, encodeEntry, entryReader } from './archive.ts';
import { hasImagesOf, imageManifestsOf, ownImagesOf, restorableVersionsOf } from './core/coverage.ts';
import { withLastSucceeded } from './core/last-succeeded.ts';
import type { BackupsDeps } from './deps.ts';
import type { Places } from './places/place.ts';
import { scheduleRecords } from './schedules/records.ts';

const KEPT_BYTES_MAX = 64 * 1024 ** 2;
const READ_MS = 10 * 60_000;

/** The keys of these kinds continue with the stack, and those of `appKinds` then with the app. */
const appKinds = [appRecords, versionRecords, fileRecords];
const dataKinds = [stackRecords, databaseRecords, secretRecords, secretVersionRecords, volumeRecords, copyRecords];
const stackKinds = [
  chunkRecords,
  settingsRecords,
  gitStackRecords,
  routeRecords,
  linkRecords,
  scheduleRecords,
  updatePolicyRecords,
];
const savedKinds: readonly AnyRecordKind[] = [...appKinds, ...dataKinds, ...stackKinds];

const databaseKinds = [...appKinds, ...dataKinds];

const recordEntry = (record: CatalogRecord) =>
  encodeEntry({ type: 'record', record: Buffer.from(encodeRecord(record)).toString() });

const headerOf = ({ clock }: BackupsDeps) =>
  ({ type: 'shoal-backup', version: DATA_FORMAT, createdAt: timestamp({ nowMs: clock.nowMs() }) }) as const;

type Volumes = readonly { readonly stack: string; readonly database?: { readonly name: string } }[];

/** Lists a backup's databases in other stacks. The backup before a restore can have one that is no longer linked. */
const otherDatabasesOf = (view: CatalogView, stack: string, volumes: Volumes) =>
  [
    ...linksOf(view, stack).map(({ database }) => database),
    ...volumes.flatMap((each) => (each.database ? { stack: each.stack, name: each.database.name } : [])),
  ].filter((database) => database.stack !== stack);

/** Returns the archive of a stack, its linked databases and its images, as they are at this instant. */
export function stackDefinition(deps: BackupsDeps, stack: string, volumes: Volumes): Uint8Array[] {
  const { catalog, records } = deps;
  const keysOf = (kinds: readonly AnyRecordKind[], path: string) =>
    kinds.flatMap(({ name }) => [`${name}/${path}`, ...keysUnder(records, `${name}/${path}/` as KeyPrefix<unknown>)]);
  const keys = new Set([
    ...keysOf(savedKinds, stack),
    ...restorableVersionsOf(records, stack).flatMap(({ spec }) =>
      (spec.networks ?? []).map(({ name }) => networkRecords.key(name)),
    ),
    ...otherDatabasesOf(records, stack, volumes).flatMap((each) => [
      ...keysOf(dataKinds, each.stack),
      ...keysOf(appKinds, `${each.stack}/${each.name}`),
    ]),
  ]);
  return archiveOf(
    deps,
    [...keys].flatMap((key) => catalog.record(key) ?? []),
    ownImagesOf(records, stack),
  );
}

/** Returns the archive of a stack whose records are not in the catalog. @throws ShoalError invalid-request if they could not be */
export function definitionOf(
  deps: BackupsDeps,
  writes: readonly Write[],
  images: BackupRecord['images'],
): Uint8Array[] {
  const { stackNames } = deps.catalog;
  const stored = writes.map(({ key, value }) => ({
    key: stackNames.keyById(key),
    value: JSON.stringify(stackNames.byId(stackNames.schemaOf(key), value)),
  }));
  const drafted = draft(newCatalog(), stored, deps.hostId, deps.clock.nowMs());
  if (!drafted.ok) throw damaged();
  return archiveOf(deps, drafted.records, images);
}

function archiveOf(deps: BackupsDeps, ofStack: readonly CatalogRecord[], images: BackupRecord['images']): Uint8Array[] {
  const { catalog, records } = deps;
  const keys = imageManifestsOf(records, images).flatMap(({ repository, digest }) => [
    manifestRecords.key(repository, digest),
    ...records.list(tagRecords.prefix(repository)).flatMap(({ key, value }) => (value.digest === digest ? key : [])),
  ]);
  const entries = [...ofStack, ...[...new Set(keys)].flatMap((key) => catalog.record(key) ?? [])].map(recordEntry);
  return [encodeEntry(headerOf(deps)), ...entries, encodeEntry({ type: 'end' })];
}

/** Streams the archive of all records and keys, without the unfinished records of its own backup. @throws ShoalError not-ready */
export async function* meshDefinition(deps: BackupsDeps, backupId: string): AsyncGenerator<Uint8Array> {
  const { cipher, catalog, store, disk, rotatedKeys } = deps;
  if (cipher.firstKey === undefined) throw new ShoalError('not-ready', msg('catalog.no-mesh-key'));
  await disk.flushed();
  yield encodeEntry({ ...headerOf(deps), firstKey: Buffer.from(cipher.firstKey).toString('hex') });
  for await (const record of storedRecords(store)) {
    if (record.key.endsWith(`/${backupId}`)) continue;
    yield recordEntry(record);
  }
  // Keys follow the records, so that a concurrent rotation cannot leave a record without its key.
  const held = new Set(rotatedKeys().map(({ record }) => record.id));
  if (catalog.list(meshKeyRecords.prefix()).some(({ value }) => !held.has(value.id)))
    throw new ShoalError('not-ready', msg('trust.key-missing'));
  for (const key of rotatedKeys()) yield encodeEntry({ type: 'key', key });
  yield encodeEntry({ type: 'end' });
}

/** Reads the records of some kinds whose path, which follows the kind in a key, is wanted. */
type Scan = (
  kinds: readonly AnyRecordKind[],
  isWanted: (path: readonly string[], kind: AnyRecordKind) => boolean,
) => Promise<Write[]>;

/** Returns a function that streams a catalog archive, and keeps only what it is asked for. Stacks have their current names. */
function scanner(
  { stack, volumes }: BackupRecord,
  stackNames: StackNames,
  open: () => AsyncIterable<Uint8Array>,
): Scan {
  let keptBytes = 0;
  return async (kinds, isWanted) => {
    await using reader = new ByteReader(open());
    const next = entryReader(reader);
    const header = await next();
    if (header.type !== 'shoal-backup') throw damaged();
    checkFormat(header.version);
    const saved: { key: string; value: object }[] = [];
    for (let entry = await next(); entry.type === 'record'; entry = await next()) {
      const decoded = decodeRecord(Buffer.from(entry.record));
      if (!decoded.ok) throw damaged();
      const { deleted, value: json } = decoded.record;
      const key = stackNames.keyByName(decoded.record.key) ?? '';
      const kind = kinds.find((each) => each.owns(key));
      if (deleted || kind === undefined || !isWanted(key.split('/').slice(1), kind)) continue;
      keptBytes += json.length;
      if (keptBytes > KEPT_BYTES_MAX)
        throw new ShoalError(
          'too-large',
          msg('backing-up.definition-too-large', { stack, max: formatBytes(KEPT_BYTES_MAX) }),
        );
      saved.push({ key, value: stackNames.valueOf(decoded.record) });
    }
    const changes = migrateSaved(saved, (owner, name) =>
      volumes.some((each) => each.stack === owner && each.name === name),
    );
    return validated(kinds, [...new Map([...saved, ...changes].map((write) => [write.key, write])).values()]);
  };
}

/** Returns the writes that have a value. @throws ShoalError invalid-request if one does not match the schema of its kind */
function validated(kinds: readonly AnyRecordKind[], writes: readonly Write[]): Write[] {
  const validators = kinds.map((kind) => ({ kind, validator: Compile(kind.schema) }));
  const stored = writes.filter(({ value }) => value !== undefined);
  for (const { key, value } of stored)
    if (!validators.find(({ kind }) => kind.owns(key))?.validator.Check(value)) throw damaged();
  return stored;
}

/** Owners, clusters and settings are those of today, so nothing is read of a stack that another team has now. */
function withSaved(current: CatalogView, writes: readonly Write[]): CatalogView {
  const saved = overlay(EMPTY_VIEW, writes);
  const viewOf = (key: string) => (savedKinds.some((kind) => kind.owns(key)) ? saved : current);
  return {
    get: (key) => viewOf(key).get(key),
    list: (prefix) => viewOf(prefix).list(prefix),
    listReadable: (prefix) => viewOf(prefix).listReadable(prefix),
  };
}

/**
 * The saved records of a stack over the current ones of the mesh, with each database as a single server, and without the deploys that
 * were under way. `saved` has only saved ones, unchanged, including networks, image manifests and tags.
 */
export type SavedDefinition = CatalogView & { readonly saved: CatalogView };

/** Reads a stack, its linked databases and its images from a backup. The caller must have checked who may read it. */
export async function readDefinition(
  { places, catalog }: { readonly places: Places; readonly catalog: Catalog },
  backup: BackupRecord,
  signal: AbortSignal,
): Promise<SavedDefinition> {
  const { stack, definition, images, volumes } = backup;
  const current = catalogViewOf(catalog);
  const limited = AbortSignal.any([signal, deadlineAfter(READ_MS)]);
  async function read(place: ReturnType<Places['get']>, ref: DataRef): Promise<Write[]> {
    const scan = scanner(backup, catalog.stackNames, () => place.open(ref, limited));
    const own = await scan([...savedKinds, networkRecords, manifestRecords, tagRecords], (path, kind) =>
      savedKinds.includes(kind)
        ? path[0] === stack
        : kind === networkRecords || images.some(({ repository }) => repository === path.slice(0, -1).join('/')),
    );
    const others = otherDatabasesOf(withSaved(current, own), stack, volumes);
    const isOfDatabase = ([owner, name]: readonly string[], kind: AnyRecordKind) =>
      others.some((each) => each.stack === owner && (each.name === name || dataKinds.some((data) => data === kind)));
    return others.length > 0 ? [...own, ...(await scan(databaseKinds, isOfDatabase))] : own;
  }
  const writes = definition ? await places.firstOf(definition, read) : [];
  const view = withLastSucceeded(withSaved(current, writes), stack, (version) => hasImagesOf(images, version));
  return { ...withSingleServers(view), saved: overlay(EMPTY_VIEW, writes) };
}
