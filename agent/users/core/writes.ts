import { idOfHash } from '../../access/core/token-actor.ts';
import { teamRecords } from '../../access/records.ts';
import type { KeyPrefix } from '../../catalog/core/record-kind.ts';
import {
  type Accepted,
  type CatalogView,
  type DecideContext,
  timestamp,
  type Write,
} from '../../catalog/core/verdict.ts';

const DELETES_MAX = 1_000;

/** Accepts a command whose first write is its primary record. */
export const accept = (body: object, primary: Write, ...others: readonly Write[]): Accepted => ({
  ok: true,
  writes: [primary, ...others],
  body,
  primaryKey: primary.key,
});

/** Returns the writes that delete the matching records. */
export const deleteWhere = <T>(
  view: CatalogView,
  prefix: KeyPrefix<T>,
  matches: (value: T) => boolean,
): readonly Write[] =>
  view
    .list(prefix)
    .filter(({ value }) => matches(value))
    .slice(0, DELETES_MAX)
    .map(({ key }) => ({ key, value: undefined }));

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
