import Type from 'typebox';
import { Name, Timestamp } from '../foundation/common.ts';

const HOST = String.raw`(?:[A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])`;
const USER = String.raw`[A-Za-z0-9_][\w.-]*`;
const PATH = String.raw`[\w.][\w./@+-]*`;
const PORT = String.raw`(?::\d{1,5})?`;

/** The addresses that Shoal accepts. They are a subset of restic's, with the same meaning. */
export const REPOSITORY_PATTERN = `^(?:s3:(?:https?://)?${HOST}${PORT}/${PATH}|sftp:${USER}@${HOST}:/?${PATH}|sftp://${USER}@${HOST}${PORT}//?${PATH})$`;

/** Where a restic repository is, and how its server is verified. None of this is secret. */
export const repositoryAddress = {
  address: Type.String({
    pattern: REPOSITORY_PATTERN,
    maxLength: 512,
    description:
      'As in `restic --repo`: `s3:https://HOST/BUCKET/PREFIX`, `sftp:USER@HOST:/PATH` or `sftp://USER@HOST:PORT//PATH`.',
  }),
  region: Type.Optional(Type.String({ pattern: '^[A-Za-z0-9_-]+$', maxLength: 64, description: 'S3 only.' })),
  caCertificate: Type.Optional(
    Type.String({ maxLength: 16_384, description: "S3 only: the PEM certificate of the server's own CA." }),
  ),
  hostKey: Type.Optional(
    Type.String({
      pattern: '^(ssh|ecdsa)-[a-z0-9-]+ [A-Za-z0-9+/]+=*$',
      maxLength: 2_048,
      description: 'SFTP only: the public key of the server, such as `ssh-ed25519 AAAA...`. No other is accepted.',
    }),
  ),
};

/** What opens a repository. The API never returns any of it. */
export const RepositoryKeys = Type.Object({
  passphrase: Type.String({ pattern: '^\\S(.*\\S)?$', maxLength: 1_024 }),
  accessKeyId: Type.Optional(Type.String({ pattern: '^[\\x21-\\x7e]+$', maxLength: 256 })),
  secretAccessKey: Type.Optional(Type.String({ pattern: '^[\\x20-\\x7e]+$', maxLength: 1_024 })),
  sshPrivateKey: Type.Optional(
    Type.String({ minLength: 1, maxLength: 16_384, description: 'In a format of OpenSSH, without a passphrase.' }),
  ),
});
export type RepositoryKeys = Type.Static<typeof RepositoryKeys>;

/** Everything that restic needs. */
export const Repository = Type.Object({ ...repositoryAddress, ...RepositoryKeys.properties });
export type Repository = Type.Static<typeof Repository>;

/** The id of a restic snapshot or repository. */
export const ResticId = Type.String({ pattern: '^[0-9a-f]{64}$' });

export const targetFields = {
  name: Name,
  ...repositoryAddress,
  isAppendOnly: Type.Optional(
    Type.Boolean({ description: 'Shoal deletes nothing but its locks, so it does not apply the retention.' }),
  ),
  repositoryId: ResticId,
};

/** `RepositoryKeys` as JSON, encrypted with the mesh key. */
export const EncryptedKeys = Type.String({ minLength: 1, maxLength: 65_536 });

/** A restic repository outside the mesh. */
export const BackupTargetRecord = Type.Object({ ...targetFields, encryptedKeys: EncryptedKeys, createdAt: Timestamp });
export type BackupTargetRecord = Type.Static<typeof BackupTargetRecord>;
