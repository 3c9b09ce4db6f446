import Type from 'typebox';
import { Bytes, ContainerIdSchema, Name, VolumeName } from '../../foundation/common.ts';
import { detailOf } from '../../foundation/message.ts';
import { BackupOrigin } from './backup.ts';
import { BackupId, StoredData } from './stored-data.ts';

/** How many chains of one database are kept. */
export const WAL_CHAINS_MAX = 64;

/** A time on the clock of the server's host, in milliseconds since the Unix epoch. */
const TimeMs = Type.Integer({ minimum: 0 });

/** A timeline in 8 hex digits, and an LSN in 16. A later position of a chain sorts after an earlier one. */
const WalPosition = Type.String({ pattern: '^[0-9A-F]{24}$' });

/** How far a log has been read. */
const WalEnd = Type.Object({
  position: WalPosition,
  /** When its last bytes were read. */
  readMs: TimeMs,
  /** It has every commit up to this time. */
  completeMs: TimeMs,
});
export type WalEnd = Type.Static<typeof WalEnd>;

/** The unbroken write-ahead log of one history of a database. */
const WalChain = Type.Object({
  /** It has the form of a backup's id, because places store data under one. Its ULID has the time of its start. */
  id: BackupId,
  volume: VolumeName,
  /** The backups from this time on can be its bases. */
  sinceMs: TimeMs,
  end: WalEnd,
  /** These backups were taken while nothing was archived, and may be of a history that the database has left. */
  unfit: Type.Optional(Type.Array(BackupId)),
  /** The server had deleted log that the previous chain still needed. */
  isAfterGap: Type.Optional(Type.Boolean()),
  /** A server continues the chain if it has the same system identifier and last bytes. Absent once archiving was turned off. */
  source: Type.Optional(
    Type.Object({
      systemId: Type.String({ maxLength: 24 }),
      containerId: ContainerIdSchema,
      position: WalPosition,
      sizeBytes: Bytes,
      checksum: Type.Integer(),
    }),
  ),
});
export type WalChain = Type.Static<typeof WalChain>;

/** The log archive of one database. Like a backup, it outlasts the database. */
export const WalArchive = Type.Object({
  stack: Name,
  database: Name,
  /** Oldest first. */
  chains: Type.Array(WalChain, { maxItems: WAL_CHAINS_MAX }),
  /** What has been failing for a while, and why. */
  failures: Type.Array(
    Type.Object({ work: Type.Enum(['read', 'store', 'upload', 'base']), ...detailOf(1_024).properties }),
  ),
});
export type WalArchive = Type.Static<typeof WalArchive>;

/** A stored part of a chain. */
export const WalPiece = Type.Object({
  ...BackupOrigin.properties,
  database: Name,
  chain: BackupId,
  /** The end of the log before it. */
  from: WalEnd,
  to: WalEnd,
  data: StoredData,
});
export type WalPiece = Type.Static<typeof WalPiece>;
