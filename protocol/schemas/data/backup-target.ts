import Type from 'typebox';
import { field, secret } from '../../resources/fields.ts';
import { resource, type TypeOf } from '../../resources/resource.ts';
import { Timestamp } from '../foundation/common.ts';
import { detailOf } from '../foundation/message.ts';
import { BACKUP_DETAIL_MAX } from './backups/backup.ts';
import { ResticId } from './backups/stored-data.ts';

const HOST = String.raw`(?:[A-Za-z0-9][A-Za-z0-9.-]*|\[[0-9A-Fa-f:]+\])`;
const USER = String.raw`[A-Za-z0-9_][\w.-]*`;
const PATH = String.raw`[\w.][\w./@+-]*`;
const PORT = String.raw`(?::\d{1,5})?`;

/** The addresses that Shoal accepts. They are a subset of restic's, with the same meaning. */
export const REPOSITORY_PATTERN = `^(?:s3:(?:https?://)?${HOST}${PORT}/${PATH}|sftp:${USER}@${HOST}:/?${PATH}|sftp://${USER}@${HOST}${PORT}//?${PATH})$`;

export const RepositoryAddress = Type.String({ pattern: REPOSITORY_PATTERN, maxLength: 512 });
export const HostKey = Type.String({ pattern: '^(ssh|ecdsa)-[a-z0-9-]+ [A-Za-z0-9+/]+=*$', maxLength: 2_048 });

const s3 = { address: /^s3:/ };
const sftp = { address: /^sftp:/ };

/** The secrets need no `sentTo`, because the address of a target cannot change. */
export const backupTargets = resource('backup-target', {
  noun: 'backup target',
  purpose:
    'Stores off-site backups in a restic repository, in an S3 bucket or on an SFTP server. Saving it opens or creates the repository.',
  deletion: 'The mesh forgets the passphrase and the keys. The backups are not deleted.',
  collection: { command: 'backup target', max: { mesh: 8 } },
  examples: [
    'shoal backup target set main --address s3:https://s3.example.com/backups/shoal --access-key-id KEY_ID',
    'shoal backup target set nas --address sftp:backup@nas.example.com:/srv/shoal --ssh-key-file backup_ed25519',
  ],
  fields: {
    address: field(RepositoryAddress, {
      label: 'Address',
      help: 's3:https://HOST/BUCKET/PREFIX, sftp:USER@HOST:/PATH or sftp://USER@HOST:PORT//PATH. It cannot change.',
      isRequired: true,
      example: 's3:https://s3.example.com/backups/shoal',
    }),
    accessKeyId: field(Type.String({ pattern: '^[\\x21-\\x7e]+$', maxLength: 256 }), {
      label: 'S3 access key ID',
      isRequired: true,
      when: s3,
      example: 'KEY_ID',
    }),
    secretAccessKey: secret(
      field(Type.String({ pattern: '^[\\x20-\\x7e]+$', maxLength: 1_024 }), {
        label: 'S3 secret access key',
        flag: 'secret-key',
        isRequired: true,
        when: s3,
        example: 'SECRET_KEY',
      }),
    ),
    region: field(Type.String({ pattern: '^[A-Za-z0-9_-]+$', maxLength: 64 }), {
      label: 'S3 region',
      when: s3,
      example: 'eu-west-1',
    }),
    caCertificate: field(Type.String({ maxLength: 16_384 }), {
      label: "Certificate of the S3 server's own CA",
      flag: 'ca',
      isMultiline: true,
      when: s3,
    }),
    sshPrivateKey: secret(
      field(Type.String({ minLength: 1, maxLength: 16_384 }), {
        label: 'Private SSH key',
        help: 'In a format of OpenSSH, without a passphrase.',
        flag: 'ssh-key',
        isMultiline: true,
        isRequired: true,
        when: sftp,
      }),
    ),
    hostKey: field(HostKey, {
      label: 'Host key',
      help: 'The public key of the SFTP server. No other is accepted.',
      isRequired: true,
      when: sftp,
      example: 'ssh-ed25519 AAAA',
    }),
    passphrase: secret(
      field(Type.String({ pattern: '^\\S(.*\\S)?$', maxLength: 1_024 }), {
        label: 'Passphrase',
        isRequired: true,
        example: 'A LONG PASSPHRASE',
      }),
    ),
    isPassphraseStored: field(Type.Boolean(), {
      label: 'The passphrase is stored outside the mesh',
      help: 'Confirm it with each new passphrase. Without the passphrase, no backup can be restored.',
      isRequired: true,
      example: true,
    }),
    isAppendOnly: field(Type.Boolean(), {
      label: 'Append-only',
      help: 'Shoal never deletes backups, so the keys need no right to delete them.',
    }),
  },
  lossOf: (before, { isAppendOnly = before.isAppendOnly }) =>
    before.isAppendOnly && !isAppendOnly
      ? 'Shoal then deletes the backups that the schedule no longer keeps.'
      : undefined,
  derived: {
    repositoryId: ResticId,
    isNewRepository: Type.Optional(Type.Boolean({ description: 'The repository was created for this target.' })),
  },
  status: {
    checkedAt: Type.Optional(Timestamp),
    problems: Type.Array(Type.Object({ kind: Type.String(), ...detailOf(BACKUP_DETAIL_MAX).properties })),
  },
  computed: { checked: { label: 'Last check', value: ({ checkedAt }) => checkedAt } },
  columns: ['address', 'isAppendOnly', 'checked'],
  tables: { problems: { label: 'Problems', columns: [{ label: 'Problem', value: (problem) => problem }] } },
});

export type BackupTarget = TypeOf<typeof backupTargets, 'item'>;
export type BackupTargetRecord = TypeOf<typeof backupTargets, 'record'>;
export type BackupTargetValues = TypeOf<typeof backupTargets, 'values'>;

/** Everything that restic needs. */
export type Repository = Omit<BackupTargetValues, 'isPassphraseStored' | 'isAppendOnly'>;
