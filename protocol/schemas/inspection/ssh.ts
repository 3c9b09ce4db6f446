import Type from 'typebox';
import { EncryptedSecret, Timestamp } from '../foundation/common.ts';
import { command, requestBody } from '../foundation/request.ts';
import { HexId } from '../foundation/user.ts';

const name = Type.String({ pattern: '^[^\\x00-\\x1f\\x7f-\\x9f]+$', maxLength: 100 });
const publicKey = Type.String({ maxLength: 4_096, description: 'A public key in OpenSSH format.' });
const fingerprint = Type.String({ maxLength: 64, description: 'As printed by `ssh-keygen -l`.' });

export const SshKey = Type.Object(
  {
    id: HexId,
    name,
    owner: Type.String({ maxLength: 128, description: 'The user or robot that the key signs in as.' }),
    fingerprint,
    createdAt: Timestamp,
  },
  { $id: 'SshKey' },
);
export type SshKey = Type.Static<typeof SshKey>;

/** `ownerUid` keeps a later user or robot of the same name from inheriting the key. */
export const SshKeyRecord = Type.Object({ ...SshKey.properties, ownerUid: Type.String({ maxLength: 64 }) });
export type SshKeyRecord = Type.Static<typeof SshKeyRecord>;

export const SshKeyRequest = requestBody(
  'SshKeyRequest',
  { publicKey, name: Type.Optional(name) },
  "`name` defaults to the key's comment.",
);

export const SshHostKey = Type.Object({ publicKey, fingerprint }, { $id: 'SshHostKey' });
export type SshHostKey = Type.Static<typeof SshHostKey>;

export const SshHostKeyRecord = Type.Object({ ...SshHostKey.properties, encryptedKey: EncryptedSecret });
export type SshHostKeyRecord = Type.Static<typeof SshHostKeyRecord>;

export const sshCommands = [
  command('ssh-key.add', { id: HexId, name, fingerprint }),
  command('ssh-key.revoke', { id: HexId }),
  command('ssh-host-key.set', { key: SshHostKeyRecord, isRotation: Type.Boolean() }),
] as const;
