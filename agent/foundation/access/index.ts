import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandKind } from '../../../protocol/schemas/commands.ts';
import { catalogViewOf } from '../catalog/catalog.ts';
import { commandPreparation } from '../catalog/extension-points.ts';
import type { CatalogServices } from '../catalog/index.ts';
import type { Implementations, WithExtensions } from '../lib/extensions.ts';
import type { Log } from '../lib/log.ts';
import type { MeshServices } from '../mesh/index.ts';
import { AccessControl } from './access-control.ts';
import type { AccessApi } from './api.ts';
import { Credentials, type CredentialsDeps } from './credentials.ts';
import { canAcquire } from './extension-points.ts';
import { recordTokenUses } from './record-token-uses.ts';
import { membershipRecords, ownerRecords, teamRecords } from './records.ts';

/** The commands that give somebody a way in, which would outlast the revoked credential that has sent them. */
const GRANTING: readonly CommandKind[] = [
  'access-token.create',
  'invitation.accept',
  'invitation.create',
  'membership.put',
  'second-factor.reset',
  'ssh-key.add',
  'token.create',
  'user.reset-password',
  'user.update',
];

export const accessModule = {
  records: [teamRecords, membershipRecords, ownerRecords],
  adds: { catalogIsCurrent: commandPreparation },
};

/** Creates the service that checks API tokens. */
export function createAccessModule(
  deps: CatalogServices &
    WithExtensions &
    Omit<CredentialsDeps, 'catalog' | 'onUse'> &
    Pick<MeshServices, 'mesh'> & { readonly log: Log },
) {
  const { catalog, extensions } = deps;
  const access = new AccessControl(catalogViewOf(catalog), (...request) => extensions.one(canAcquire)(...request));
  const credentials = new Credentials({ ...deps, onUse: recordTokenUses(deps) });
  const api: AccessApi = {
    access,
    authenticate: (token, address) => credentials.authenticateWhenKnown(token, address),
    whyRefused: (token) => credentials.whyRefused(token),
    isRevoked: (actor) => credentials.isOutdated(actor),
  };
  const teamOf = (stack: string) => access.ownerOf('stack', stack);
  const adds: Implementations<typeof accessModule.adds> = {
    async catalogIsCurrent({ kind }) {
      if (GRANTING.includes(kind) && deps.mesh.servesOutdatedCatalog())
        throw new ShoalError('conflict', msg('catalog.outdated-grants-nothing'));
    },
  };
  return { services: { access, credentials, teamOf }, api, adds };
}

export type AccessServices = ReturnType<typeof createAccessModule>['services'];
