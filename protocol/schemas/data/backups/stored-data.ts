import Type from 'typebox';
import { Bytes, Name, Timestamp } from '../../foundation/common.ts';
import { BlobClaim, DigestSchema } from '../../images/image.ts';

/** A backup has the ULID of the operation that has taken it. */
export const BackupId = Type.String({ pattern: '^bk_[0-9A-Z]{26}$' });

/** The id of a restic snapshot or repository. */
export const ResticId = Type.String({ pattern: '^[0-9a-f]{64}$' });

/** The place that needs no set-up. No backup target can have this name. */
export const IN_MESH = 'mesh';

export const PlaceName = Type.String({ ...Name, description: '`mesh`, or the name of a backup target.' });
export const PlaceNames = Type.Array(PlaceName, { minItems: 1, maxItems: 9, uniqueItems: true });

/** A compressed and encrypted stream in the mesh's blob store. */
export const StoredArchive = Type.Object({
  digest: DigestSchema,
  /** The size of each replica. */
  storedBytes: Bytes,
  /** Its data key, encrypted with the mesh key. */
  encryptedKey: Type.String({ maxLength: 256 }),
});
export type StoredArchive = Type.Static<typeof StoredArchive>;

/** How many files one record of a file list names. */
export const FILES_PER_PAGE = 256;

const FileListId = Type.String({ pattern: '^[0-9a-f]{32}$' });

/**
 * One page of the list of a restic repository's files, which are blobs. Each snapshot of a volume in the mesh has its own list, and
 * so its own repository. Lists of the same volume name mostly the same blobs.
 */
export const FileListPage = Type.Object({
  id: FileListId,
  page: Type.Integer({ minimum: 0 }),
  /** The size of each file, by `TYPE/SHA256`. A file never moves to another page. */
  files: Type.Record(Type.String({ pattern: '^(config|keys|data|index|snapshots)/[0-9a-f]{64}$' }), Bytes, {
    maxProperties: FILES_PER_PAGE,
    additionalProperties: false,
  }),
  /** A hash of what was backed up. A new list starts as a copy of the latest one with the same series. */
  series: Type.String({ maxLength: 64 }),
  /** The repository's passphrase, encrypted with the mesh key. */
  encryptedKey: Type.String({ maxLength: 256 }),
  /** False while restic may still add files. */
  isComplete: Type.Boolean(),
  claim: Type.Omit(BlobClaim, ['sizeBytes']),
  /**
   * Set if the backup has run out of room, and then the list is empty. It would have added `neededBytes` for a volume of `sizeBytes`,
   * while its temporary copy took `copyBytes`.
   */
  shortage: Type.Optional(
    Type.Object({ volume: Type.String(), neededBytes: Bytes, copyBytes: Bytes, sizeBytes: Bytes }),
  ),
});
export type FileListPage = Type.Static<typeof FileListPage>;

const FileListRef = Type.Object({ id: FileListId, pages: Type.Integer({ minimum: 1, maximum: 4_096 }) });
export type FileListRef = Type.Static<typeof FileListRef>;

const snapshot = {
  snapshotId: ResticId,
  path: Type.String({ maxLength: 2_048 }),
  /** The disk space that a volume needs. Sparse files make it less than its size. */
  diskBytes: Type.Optional(Bytes),
};

/** When the mesh found that no member has all of this data. */
const lostAt = Type.Optional(Timestamp);

/** Where one volume or one file of a backup is, in one place. In the mesh, only volumes are snapshots. The API never returns it. */
export const DataRef = Type.Union([
  Type.Object({ place: Type.Literal(IN_MESH), ...StoredArchive.properties, lostAt }),
  Type.Object({ place: Name, ...snapshot, fileList: Type.Optional(FileListRef), lostAt }),
]);
export type DataRef = Type.Static<typeof DataRef>;
export type SnapshotRef = Extract<DataRef, { snapshotId: string }>;

/** The same content in each place that has it. */
export const StoredData = Type.Object({
  refs: Type.Array(DataRef, { maxItems: 9 }),
  /** Before compression. */
  sizeBytes: Bytes,
  /** How much the places have grown by it. */
  addedBytes: Bytes,
});
export type StoredData = Type.Static<typeof StoredData>;

/** The container that replays a log. `path` is where it mounts the volume. */
export const ReplayServer = Type.Object({
  image: Type.String(),
  resolvedImage: Type.Optional(Type.String()),
  user: Type.Optional(Type.String()),
  runtime: Type.Optional(Type.String()),
  cpuMilli: Type.Optional(Type.Integer({ minimum: 0 })),
  pidsLimit: Type.Optional(Type.Integer()),
  path: Type.String(),
  login: Type.String(),
});

/** The archived log with which a restore rolls a backup of a database forward to the time `at`. */
const WalReplay = Type.Object({
  stack: Name,
  database: Name,
  chain: BackupId,
  backup: BackupId,
  /** When that backup was taken. */
  baseMs: Type.Integer(),
  at: Timestamp,
  /** The position that the chain had reached. Absent if it has nothing after the backup. */
  end: Type.Optional(Type.String()),
  server: Type.Optional(ReplayServer),
});
export type WalReplay = Type.Static<typeof WalReplay>;

/** What a restore fills a volume with. */
export const RestoredData = Type.Object({ ...StoredData.properties, replay: Type.Optional(WalReplay) });
export type RestoredData = Type.Static<typeof RestoredData>;
