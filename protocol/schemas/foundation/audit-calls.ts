import Type from 'typebox';
import { limits } from '../../limits.ts';
import { AuditHash, auditFilters } from './audit.ts';
import { Name, Timestamp } from './common.ts';

export const Cursor = Type.String({
  pattern: '^\\d{14}-\\d{12}-[0-9a-f]{16}$',
  description: 'The `nextCursor` of the previous page.',
});

/** What a member asks each host to find in its audit files. */
export const Search = Type.Object({
  ...auditFilters,
  sinceMs: Type.Optional(Type.Number()),
  untilMs: Type.Optional(Type.Number()),
  cursor: Type.Optional(Cursor),
  limit: Type.Integer({ minimum: 1, maximum: limits.pageItems + 1 }),
  /** Limits a team admin's search. `createdAt` hides the entries of a deleted team that had the same name. */
  readableTeams: Type.Optional(Type.Array(Type.Object({ name: Name, createdAt: Timestamp }))),
});
export type Search = Type.Static<typeof Search>;

/** What a host found in one file. */
export const Inspection = Type.Object({
  /** The hashes of the entries before the first invalid line. */
  hashes: Type.Array(AuditHash),
  isCorrupt: Type.Boolean(),
  /** These two are from the first entry. */
  previousHash: Type.Optional(AuditHash),
  hostName: Type.Optional(Type.String({ maxLength: 256 })),
});
export type Inspection = Type.Static<typeof Inspection>;
