import type { Team } from '../../protocol/schemas/team-requests.ts';
import type { AccessApi } from '../access/api.ts';
import type { CatalogApi } from '../catalog/api.ts';
import type { HostsApi } from '../hosts/api.ts';

export interface TeamsApi {
  /** Lists the teams whose names are selected. */
  teams(isSelected: (team: string) => boolean): readonly Team[];
}

export type TeamsPlatform = TeamsApi & CatalogApi & Pick<AccessApi, 'access'> & Pick<HostsApi, 'hosts'>;
