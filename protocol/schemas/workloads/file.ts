import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AppName, Name } from '../foundation/common.ts';

const closed = { additionalProperties: false } as const;
const BASE64 = '^[A-Za-z0-9+/]*={0,2}$';
/** Returns the length of `bytes` bytes in base64. */
const base64Length = (bytes: number): number => 4 * Math.ceil(bytes / 3);
/** A uid or gid. The maximum excludes -1, which means "unchanged" to the kernel. */
const owner = Type.Integer({ minimum: 0, maximum: 4_294_967_294 });

/** The SHA-256 of a file's content, as 64 hex digits. */
export const FileDigest = Type.String({ pattern: '^[0-9a-f]{64}$', description: 'The SHA-256 of the content.' });

const where = {
  path: Type.String({
    pattern: '^/[^\\u0000-\\u001f\\u007f]*$',
    maxLength: 512,
    description: 'An absolute path in the container, without `..`, `.` or empty components.',
  }),
  directory: Type.Optional(
    Type.String({
      maxLength: 512,
      description:
        'A parent of `path`. All files below it are mounted as one read-only directory, which hides what the image has there.',
    }),
  ),
  mode: Type.Optional(Type.String({ pattern: '^0[0-7]{3}$', description: 'Octal permissions. Default: 0444.' })),
  uid: Type.Optional(owner),
  gid: Type.Optional(owner),
  writable: Type.Optional(
    Type.Object(
      {
        mode: Type.String({ pattern: '^0[0-7]{3}$' }),
        uid: owner,
        gid: owner,
        stopFirst: Type.Optional(
          Type.Boolean({
            description: 'Stop the old container before its replacement starts, even if the copy is unchanged.',
          }),
        ),
      },
      {
        ...closed,
        description:
          'Gives each replica a writable copy with this mode and owner. It is kept until the content in the spec changes.',
      },
    ),
  ),
};

/** A configuration file as users submit it. It is mounted read-only in the container, unless it is `writable`. */
export const FileSpec = Type.Object(
  {
    ...where,
    content: Type.Optional(
      Type.String({ maxLength: limits.fileBytes, description: 'The content as text. It is stored as UTF-8.' }),
    ),
    contentBase64: Type.Optional(Type.String({ pattern: BASE64, maxLength: base64Length(limits.fileBytes) })),
    sha256: Type.Optional(FileDigest),
    sizeBytes: Type.Optional(Type.Integer({ minimum: 0, description: 'Read-only. It is computed from the content.' })),
  },
  {
    ...closed,
    description:
      'Give exactly one of `content`, `contentBase64` and `sha256`. `sha256` reuses a file from an existing version of the app.',
  },
);
export type FileSpec = Type.Static<typeof FileSpec>;

/** A configuration file as stored in a version. Its content is in a separate `FileRecord`. */
export const StoredFile = Type.Object(
  {
    ...where,
    mode: Type.String({ pattern: '^0[0-7]{3}$' }),
    sha256: FileDigest,
    sizeBytes: Type.Integer({ minimum: 0, maximum: limits.fileBytes }),
  },
  closed,
);
export type StoredFile = Type.Static<typeof StoredFile>;

const CHUNKS_MAX = limits.fileBytes / limits.fileChunkBytes;

/** The content of a configuration file, or one chunk of it. It is stored once for all versions of an app. */
export const FileRecord = Type.Object({
  stack: Name,
  app: AppName,
  sizeBytes: Type.Integer({ minimum: 0, maximum: limits.fileChunkBytes }),
  contentBase64: Type.String({ pattern: BASE64, maxLength: base64Length(limits.fileChunkBytes) }),
  /** Present if the content is too large for one record. `sha256` is the digest of the whole content. */
  chunk: Type.Optional(
    Type.Object({
      sha256: FileDigest,
      index: Type.Integer({ minimum: 0, maximum: CHUNKS_MAX - 1 }),
      count: Type.Integer({ minimum: 2, maximum: CHUNKS_MAX }),
    }),
  ),
});
export type FileRecord = Type.Static<typeof FileRecord>;
