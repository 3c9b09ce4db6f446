import type { Grant, Team, TeamInvitation, TransferPlan } from '../../../protocol/schemas/tenancy/team-requests.ts';
import type { AccessApi } from '../../foundation/access/api.ts';
import type { CatalogApi } from '../../foundation/catalog/api.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { Refused } from '../../foundation/catalog/core/verdict.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';
import type { StoppableUse } from './core/grant-uses.ts';
import type { StackTransfer } from './core/transfer-moves.ts';

export interface TeamsApi {
  hasStack(name: string): boolean;
  /** Returns what the transfer of a stack would do, or why the actor may not ask for it. */
  planTransfer(transfer: StackTransfer, actor: Actor): TransferPlan | Refused;
  /** Lists the teams whose names are selected. */
  teams(isSelected: (team: string) => boolean): readonly Team[];
  /** Lists the pending invitations of one team, or of all. */
  teamInvitations(team?: string): readonly TeamInvitation[];
  /** Lists what still uses revoked privileges. */
  grantUses(revoked: Grant): readonly StoppableUse[];
}

export type TeamsPlatform = TeamsApi & CatalogApi & Pick<AccessApi, 'access'> & Pick<HostsApi, 'hosts'>;
