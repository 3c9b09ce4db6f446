import type { CredentialRecord } from '../../../../protocol/schemas/foundation/credential.ts';
import type { CatalogView, Write } from '../../catalog/core/verdict.ts';
import { credentialRecords } from '../records.ts';

/** Returns the writes that revoke root's token on a host. */
export const revokeRootTokens = (view: CatalogView, hostId: string): readonly Write[] =>
  view
    .list(credentialRecords.prefix())
    .filter(({ value }) => value.hostId === hostId)
    .map(({ key }) => ({ key, value: undefined }));

/** Returns the writes that give root on a host a new token in place of its previous one. */
export function replaceRootToken(
  view: CatalogView,
  hostName: string,
  fields: Required<Pick<CredentialRecord, 'hostId' | 'secretHash' | 'createdAt'>>,
): readonly Write[] {
  const value: CredentialRecord = { id: `root-${hostName.slice(-58)}`, role: 'admin', ...fields };
  const key = credentialRecords.key(value.id);
  return [...revokeRootTokens(view, fields.hostId).filter((write) => write.key !== key), { key, value }];
}
