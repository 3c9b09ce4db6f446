import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { SshKey, SshKeyRecord } from '../../../../protocol/schemas/inspection/ssh.ts';
import { findKeyOwner, ownerOfKey } from '../../../foundation/access/core/ssh-key-actor.ts';
import { sshKeyRecords } from '../../../foundation/access/records.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import { ifReadable } from '../../../foundation/catalog/core/reading.ts';
import { deleteWhere } from '../../../foundation/catalog/core/values-under.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { hostKeyRecord } from '../records.ts';

const KEYS_PER_OWNER_MAX = 16;

const keyView = ({ ownerUid: _hidden, ...key }: SshKeyRecord): SshKey => key;

/** Returns the keys that an actor may see and revoke: its own, or all for a mesh admin. A restricted token manages none. */
export const keysManagedBy = (view: CatalogView, actor: Actor): readonly SshKey[] =>
  view
    .listReadable(sshKeyRecords.prefix())
    .filter(({ value }) => actor.role === 'admin' || (value.owner === actor.id && !actor.isDelegated))
    .flatMap(({ value }) => (ifReadable(() => ownerOfKey(view, value.id) === undefined, false) ? [] : keyView(value)));

/** Registers a key for the actor, and deletes the keys of owners that no longer exist. */
export function addKey(
  { id, name, fingerprint }: CommandOf<'ssh-key.add'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const owner = context.actor.id;
  const ownerUid = findKeyOwner(view, owner)?.uid;
  if (ownerUid === undefined) return refuse('forbidden', msg('users.session-required'));
  if (ownerOfKey(view, id) !== undefined) return refuse('already-exists', msg('ssh.key-exists'));
  if (
    view.listReadable(sshKeyRecords.prefix()).filter(({ value }) => value.ownerUid === ownerUid).length >=
    KEYS_PER_OWNER_MAX
  ) {
    return refuse('conflict', msg('ssh.too-many-keys', { max: KEYS_PER_OWNER_MAX }));
  }
  const value = { id, name, fingerprint, owner, ownerUid, createdAt: timestamp(context) };
  return accept(
    keyView(value),
    { key: sshKeyRecords.key(id), value },
    ...deleteWhere(
      view,
      sshKeyRecords.prefix(),
      (other) => other.id !== id && ownerOfKey(view, other.id) === undefined,
    ),
  );
}

/** Stores the host key. Outside a rotation, an existing key is written again, which sends it to the member that asked. */
export function setHostKey({ key, isRotation }: CommandOf<'ssh-host-key.set'>, view: CatalogView): Verdict {
  const value = isRotation ? key : (view.get(hostKeyRecord.key()) ?? key);
  return accept({ publicKey: value.publicKey, fingerprint: value.fingerprint }, { key: hostKeyRecord.key(), value });
}
