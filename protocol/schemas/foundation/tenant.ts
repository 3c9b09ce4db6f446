import Type from 'typebox';
import { Name } from './common.ts';

/** Whose shares of a host's limits a request uses. The member that authenticates the request passes this to other hosts. */
export const Tenant = Type.Object({
  user: Type.Optional(Type.String({ maxLength: 256 })),
  /** The request counts for the team that uses least. All tenants without a team count as one team. */
  teams: Type.Array(Name, { maxItems: 1_000 }),
  isAdmin: Type.Boolean(),
  /** The number of teams in the mesh. */
  teamCount: Type.Integer({ minimum: 0 }),
});
export type Tenant = Type.Static<typeof Tenant>;
