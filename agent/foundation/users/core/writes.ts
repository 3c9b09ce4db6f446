import { idOfHash } from '../../access/core/token-actor.ts';
import { teamRecords } from '../../access/records.ts';
import { type CatalogView, type DecideContext, timestamp } from '../../catalog/core/verdict.ts';

/** Returns the fields that every new token and invitation has. */
export const issuedFields = (secretHash: string, lifetimeMs: number, context: DecideContext) => ({
  id: idOfHash(secretHash),
  secretHash,
  createdBy: context.actor.id,
  createdAt: timestamp(context),
  expiresAt: timestamp({ nowMs: context.nowMs + lifetimeMs }),
});

/** Returns the fields that tie a token or an invitation to its team, if it has one. Returns undefined if that team does not exist. */
export function teamFields(view: CatalogView, name: string | undefined): { teamCreatedAt?: string } | undefined {
  if (name === undefined) return {};
  const team = view.get(teamRecords.key(name));
  return team && { teamCreatedAt: team.createdAt };
}
