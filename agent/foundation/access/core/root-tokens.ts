import type { AccessTokenRecord } from '../../../../protocol/schemas/foundation/user.ts';
import type { CatalogView, Write } from '../../catalog/core/verdict.ts';
import { accessTokenRecords } from '../records.ts';
import { idOfHash, listMeshRobots } from './token-actor.ts';

type RootTokenFields = Pick<AccessTokenRecord, 'hostId' | 'secretHash' | 'createdAt'>;

const revoke = ({ id }: AccessTokenRecord): Write => ({ key: accessTokenRecords.key(id), value: undefined });

/** Returns the record of root's token on a host: a robot with the mesh role `admin` that never expires. */
export const rootTokenOf = (name: string, fields: RootTokenFields): AccessTokenRecord => ({
  id: idOfHash(fields.secretHash),
  type: 'robot',
  name,
  meshRole: 'admin',
  createdBy: 'root',
  ...fields,
});

/** Returns the writes that revoke root's token on a host. */
export const revokeRootTokens = (view: CatalogView, hostId: string): readonly Write[] =>
  listMeshRobots(view)
    .filter((robot) => robot.hostId === hostId)
    .map(revoke);

/** Returns the writes that give root on a host a new token in place of its previous one. */
export function replaceRootToken(
  view: CatalogView,
  hostName: string,
  fields: Required<RootTokenFields>,
): readonly Write[] {
  const value = rootTokenOf(`root-${hostName.slice(-58)}`, fields);
  const previous = listMeshRobots(view).filter(({ hostId, name }) => hostId === value.hostId || name === value.name);
  return [...previous.map(revoke), { key: accessTokenRecords.key(value.id), value }];
}
