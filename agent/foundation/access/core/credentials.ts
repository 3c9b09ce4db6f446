import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Credential, CredentialRecord } from '../../../../protocol/schemas/foundation/credential.ts';
import { type CatalogView, type DecideContext, refuse, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { credentialRecords } from '../records.ts';
import { findUser } from './users.ts';

/** Returns a credential as the API shows it, without the hash of its token. */
export const credentialView = ({ secretHash: _hidden, ...credential }: CredentialRecord): Credential => credential;

/** Stores the credential of a new API token. The `Credentials` service generates the token and adds it to the response. */
export function createCredential(
  command: CommandOf<'credential.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  if (context.tokenSecretHash === undefined) throw new Error('credential.create needs tokenSecretHash');
  const { credential: id, role, description } = command;
  const key = credentialRecords.key(id);
  if (view.get(key) !== undefined) {
    const detail = msg('access.credential-exists', { id });
    return refuse('already-exists', detail, [{ pointer: '/id', detail: msg('access.name-taken') }]);
  }
  if (findUser(view, id) !== undefined) return refuse('already-exists', msg('users.name-taken', { name: id }));
  if (
    view.list(credentialRecords.prefix()).filter(({ value }) => value.hostId === undefined).length >= limits.credentials
  ) {
    return refuse('conflict', msg('access.too-many-credentials', { max: limits.credentials }));
  }
  const record: CredentialRecord = {
    id,
    secretHash: context.tokenSecretHash,
    role,
    ...(description === undefined ? {} : { description }),
    createdAt: timestamp(context),
  };
  return { ok: true, writes: [{ key, value: record }], body: credentialView(record), primaryKey: key };
}

/** Revokes an API token. Refuses for the last admin, because only an admin can create tokens. */
export function revokeCredential({ credential: id }: CommandOf<'credential.revoke'>, view: CatalogView): Verdict {
  const key = credentialRecords.key(id);
  const before = view.get(key);
  if (before === undefined) return refuse('not-found', msg('access.credential-not-found', { id }));
  const isAdminLeft = view
    .list(credentialRecords.prefix())
    .some(({ value }) => value.role === 'admin' && value.id !== id);
  if (!isAdminLeft) {
    return refuse('conflict', msg('access.last-admin', { id }));
  }
  return { ok: true, writes: [{ key, value: undefined }], body: credentialView(before), primaryKey: key };
}
