// A personal token or a robot is in use if a request has had it in the month before its warning begins, or later.
// That stays true once it has expired, so one write for each token is enough.

import { limits } from '../../../../protocol/limits.ts';
import type { AccessTokenRecord } from '../../../../protocol/schemas/foundation/user.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';
import { tokenUseRecords } from '../records.ts';
import { hasItsTeam } from './token-actor.ts';

const DAY_MS = 86_400_000;
const MONTH_MS = 31 * DAY_MS;

/** Returns when a token in use becomes a problem. Sessions, and robots that never expire, never do. */
export const warnAtMs = ({ type, expiresAt }: AccessTokenRecord): number =>
  type === 'session' || expiresAt === undefined ? Infinity : Date.parse(expiresAt) - limits.expiryWarningMs;

/** Checks whether a token was made for a day or less, and so is meant to expire. */
export const isTemporary = ({ createdAt, expiresAt = '' }: AccessTokenRecord): boolean =>
  Date.parse(expiresAt) - Date.parse(createdAt) <= DAY_MS;

/** Checks whether a use of a token at this time must be stored. */
export const isFirstLateUse = (view: CatalogView, token: AccessTokenRecord, nowMs: number): boolean =>
  nowMs >= warnAtMs(token) - MONTH_MS && view.get(tokenUseRecords.key(token.id)) === undefined;

/** Checks whether a token is kept after it has expired, until a user replaces or revokes it. */
export const outlastsExpiry = (view: CatalogView, token: AccessTokenRecord): boolean =>
  view.get(tokenUseRecords.key(token.id)) !== undefined && !isTemporary(token) && hasItsTeam(view, token);
