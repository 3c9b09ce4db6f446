import { type Message, msg } from '../../../protocol/messages/message.ts';
import type { AccessTokenRecord } from '../../../protocol/schemas/foundation/user.ts';
import { accessTokenIdOf, hasItsTeam, isExpired } from '../../foundation/access/core/token-actor.ts';
import { isTemporary, warnAtMs } from '../../foundation/access/core/token-expiry.ts';
import { findUser, teamsOf } from '../../foundation/access/core/users.ts';
import { accessTokenRecords, tokenUseRecords } from '../../foundation/access/records.ts';
import type { CatalogView } from '../../foundation/catalog/core/verdict.ts';
import type { CheckedState, Finding } from '../../foundation/hosts/extension-points.ts';
import { canSeeToken } from '../../foundation/users/core/access-tokens.ts';

/** Finds the tokens in use that expire within two weeks, or have expired. A temporary one is listed, but causes no alert. */
export function* findExpiringTokens({ records, nowMs }: CheckedState): Generator<Finding> {
  for (const { id, usedAt } of records.listReadable(tokenUseRecords.prefix()).map(({ value }) => value)) {
    const token = records.get(accessTokenRecords.key(id));
    if (token === undefined || nowMs < warnAtMs(token) || !hasItsTeam(records, token)) continue;
    const audience = audienceOf(records, token);
    if (audience === undefined) continue;
    const { name = id, expiresAt: at = '' } = token;
    const hasExpired = isExpired(token, nowMs);
    if (hasExpired && isTemporary(token)) continue;
    yield {
      kind: 'token.expiring',
      subject: name,
      key: id,
      team: audience.team,
      isVisibleTo: (actor) => accessTokenIdOf(actor) === id || canSeeToken(records, actor, token),
      message: msg(hasExpired ? 'problems.token-expired' : 'problems.token-expiring', {
        name,
        owner: ownerOf(token),
        at,
      }),
      evidence: msg('problems.token-used', { at: usedAt }),
      outcome: msg(hasExpired ? 'problems.token-fails' : 'problems.token-will-fail'),
      advice: msg('problems.replace-token', { id }),
      isPlanned: isTemporary(token),
    };
  }
}

/**
 * Returns the team that is told about a token besides the mesh admins. A member's tokens count for one of their teams, so that they
 * cannot fill the admins' share of the alerts. The token of a removed user, or of a member without a team, gives no access.
 */
function audienceOf(
  records: CatalogView,
  token: AccessTokenRecord,
): { readonly team?: string | undefined } | undefined {
  if (token.type === 'robot') return { team: token.team };
  const user = findUser(records, token.user ?? '');
  if (user === undefined || user.id !== token.userId) return undefined;
  if (user.role !== 'member') return {};
  return teamsOf(records, user.name).find(({ team }) => team === (token.team ?? team));
}

function ownerOf({ user, team }: AccessTokenRecord): Message {
  if (user !== undefined) return msg('problems.token-of-user', { user });
  return team === undefined ? msg('problems.token-of-mesh') : msg('problems.token-of-team', { team });
}
