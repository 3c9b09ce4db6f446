import Type from 'typebox';
import { limits } from '../../limits.ts';
import { Bytes } from '../foundation/common.ts';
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
