import type { HostId } from '../../../../protocol/ids.ts';
import { ownerOf } from '../../../foundation/access/core/access.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { mayUseHost } from '../../../foundation/hosts/core/hosts.ts';
import { fullMembersOf } from '../../../foundation/hosts/core/worker-rules.ts';

const membersOf = (view: CatalogView) => fullMembersOf(view).map(({ hostId }) => hostId as HostId);

/** Returns the members that may keep the backups of a stack. Workers keep none. */
export const allowedHostsOf = (view: CatalogView, stack: string): HostId[] =>
  membersOf(view).filter((hostId) => mayUseHost(view, ownerOf(view, 'stack', stack), hostId));

/** Returns the members that must not keep the archives of a team, or those of the mesh admins. */
export const barredHostsOf = (view: CatalogView, team: string | undefined): HostId[] =>
  membersOf(view).filter((hostId) => !mayUseHost(view, team, hostId));
