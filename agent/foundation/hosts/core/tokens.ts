import { newId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Token, TokenRecord } from '../../../../protocol/schemas/foundation/join-token.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
  type Write,
} from '../../catalog/core/verdict.ts';
import { tokenRecords } from '../records.ts';
import { joinLabels } from './join-labels.ts';

const DAY_MS = 24 * 3_600_000;
const TEAM_TOKENS_MAX = 64;

/** Converts a token record to its API form, which omits the hash of the secret. */
export const tokenView = ({ secretHash: _hidden, ...token }: TokenRecord): Token => token;

/** Stores a new join token. `TokenIssuer` generates the secret and adds the full token to the response. */
export function createToken(command: CommandOf<'token.create'>, view: CatalogView, context: DecideContext): Verdict {
  if (context.tokenSecretHash === undefined) throw new Error('token.create needs tokenSecretHash');
  const checked = joinLabels(command, view);
  if (!checked.ok) return checked;
  const { labels, zone, cluster, worker, team, name } = command;
  if (name !== undefined && !worker) return refuseField('invalid-request', '/name', msg('workers.name-needs-worker'));
  const stale = staleTokens(view, context.nowMs);
  if (view.listReadable(tokenRecords.prefix()).length - stale.length >= limits.joinTokens) {
    const days = limits.operationRetentionMs / DAY_MS;
    return refuse('conflict', msg('hosts.too-many-tokens', { max: limits.joinTokens, days }));
  }
  const ofTeam = view
    .listReadable(tokenRecords.prefix())
    .filter(({ key, value }) => value.team === team && !stale.some((each) => each.key === key));
  if (team !== undefined && ofTeam.length >= TEAM_TOKENS_MAX)
    return refuse('quota-exceeded', msg('workers.too-many-tokens', { team, max: TEAM_TOKENS_MAX }));
  const token: TokenRecord = {
    id: newId<string>('token', context.nowMs, context.rng),
    secretHash: context.tokenSecretHash,
    ...(command.description === undefined ? {} : { description: command.description }),
    ...(labels && { labels }),
    ...(zone && { zone }),
    ...(cluster && { cluster }),
    ...(worker && { worker }),
    ...(team && { team }),
    ...(name && { name }),
    createdAt: timestamp(context),
    expiresAt: new Date(context.nowMs + command.expiresInMs).toISOString(),
    maxUses: command.maxUses,
    usedBy: [],
    revoked: false,
  };
  const key = tokenRecords.key(token.id);
  return { ok: true, writes: [{ key, value: token }, ...stale], body: tokenView(token), primaryKey: key };
}

/** Returns the writes that delete tokens which expired more than `limits.operationRetentionMs` ago. */
function staleTokens(view: CatalogView, nowMs: number): Write[] {
  const expiredBefore = new Date(nowMs - limits.operationRetentionMs).toISOString();
  return view
    .listReadable(tokenRecords.prefix())
    .filter(({ value }) => value.expiresAt < expiredBefore)
    .map(({ key }) => ({ key, value: undefined }));
}

/** Revokes a join token. Hosts that joined with it stay members. Revoking it again changes nothing. */
export function revokeToken(command: CommandOf<'token.revoke'>, view: CatalogView): Verdict {
  const key = tokenRecords.key(command.tokenId);
  const before = view.get(key);
  if (before === undefined || before.team !== (command.team ?? before.team))
    return refuse('not-found', msg('hosts.token-not-found', { id: command.tokenId }));
  const token: TokenRecord = { ...before, revoked: true };
  const writes = before.revoked ? [] : [{ key, value: token }];
  return { ok: true, writes, body: tokenView(token), primaryKey: key };
}
