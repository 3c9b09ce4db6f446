import Type from 'typebox';
import { limits } from '../../limits.ts';
import { StoredArchive } from '../data/backups/stored-data.ts';
import { Bytes, HostIdSchema, Name, Timestamp, VolumeName } from '../foundation/common.ts';
import { command } from '../foundation/request.ts';
import { FileDigest } from '../workloads/file.ts';

/** A relative path that cannot leave its directory. */
export const Subpath = Type.String({ pattern: '^(?!(?:[^/]*/)*\\.{0,2}(?:/|$))[^\\u0000]+$', maxLength: 4_096 });

/** A file, folder or link of a directory. The directory itself has the path `.`. */
export const SeedEntry = Type.Object({
  path: Type.Union([Type.Literal('.'), Subpath]),
  kind: Type.Union([Type.Literal('file'), Type.Literal('directory'), Type.Literal('symlink')]),
  sizeBytes: Bytes,
  /** The SHA-256 of a file, or the target of a link. */
  content: Type.String({ maxLength: 4_096 }),
  mode: Type.Integer(),
  uid: Type.Integer(),
  gid: Type.Integer(),
});
export type SeedEntry = Type.Static<typeof SeedEntry>;

/** What a directory on the client holds. */
export const SeedListing = Type.Object({
  /** Changes with the names, contents and modes in the directory. */
  digest: FileDigest,
  /** Each folder comes before what it contains. */
  entries: Type.Array(SeedEntry, { maxItems: limits.listedSeedEntries }),
  isComplete: Type.Boolean(),
});
export type SeedListing = Type.Static<typeof SeedListing>;

export const SeedId = Type.String({ pattern: '^sd_[0-9A-Z]{26}$' });

/** One version of a directory that a stack copies to a volume. */
export const SeedRecord = Type.Object({
  id: SeedId,
  stack: Name,
  volume: VolumeName,
  createdAt: Timestamp,
  /** Before compression. */
  sizeBytes: Bytes,
  archive: StoredArchive,
  /** Set once it has been copied to the volume. The highest `sequence` is what the user supplied last. */
  copied: Type.Optional(Type.Object({ digest: FileDigest, sequence: Type.Integer() })),
});
export type SeedRecord = Type.Static<typeof SeedRecord>;

export const seedCopy = {
  seed: SeedId,
  /** The digest of the directory's listing. Without one, later changes of the directory are not tracked. */
  digest: Type.Optional(FileDigest),
  /** `update` and `overwrite` change only the user's files in the current copy. */
  mode: Type.Enum(['create', 'update', 'overwrite']),
};

export const seedCommands = [
  command('seed.add', { stack: Name, record: SeedRecord }),
  command('seed.copy', { stack: Name, volume: VolumeName, toHostId: HostIdSchema, ...seedCopy }),
  command('seed.delete', { stack: Name, seed: SeedId }),
] as const;
