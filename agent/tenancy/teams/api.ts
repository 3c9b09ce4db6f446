import type { Grant, Team, TeamInvitation } from '../../../protocol/schemas/tenancy/team-requests.ts';
import type { AccessApi } from '../../foundation/access/api.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';
import type { StoppableUse } from './core/grant-uses.ts';

export interface TeamsApi {
  /** Lists the teams whose names are selected. */
  teams(isSelected: (team: string) => boolean): readonly Team[];
  /** Lists the pending invitations of one team, or of all. */
  teamInvitations(team?: string): readonly TeamInvitation[];
  /** Lists what still uses revoked privileges. */
  grantUses(revoked: Grant): readonly StoppableUse[];
}

export type TeamsPlatform = TeamsApi & CatalogApi & Pick<AccessApi, 'access'> & Pick<HostsApi, 'hosts'>;
