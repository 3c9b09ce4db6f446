import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Eviction, MemberRecord } from '../../../../protocol/schemas/foundation/member.ts';
import { revokeRootTokens } from '../../access/core/root-tokens.ts';
import {
  type CatalogView,
  type DecideContext,
  type Refused,
  refuse,
  timestamp,
  type Verdict,
} from '../../catalog/core/verdict.ts';
import { evictionRecords, memberRecords } from '../records.ts';
import { fullMembersOf } from './worker-rules.ts';

const isEvicted = (view: CatalogView, hostId: string): boolean =>
  view.get(evictionRecords.key(hostId as HostId)) !== undefined;

/** Returns a host's member record, or a refusal if the host never joined or was evicted. */
export function activeMember(view: CatalogView, hostId: HostId): { ok: true; member: MemberRecord } | Refused {
  const member = view.get(memberRecords.key(hostId));
  const fieldErrors = [{ pointer: '/hostId', detail: msg('hosts.field-not-member') }];
  if (member === undefined) return refuse('not-found', msg('hosts.not-found', { host: hostId }), fieldErrors);
  if (isEvicted(view, hostId)) {
    return refuse('conflict', msg('hosts.already-evicted', { host: member.name }), fieldErrors);
  }
  return { ok: true, member };
}

/** Evicts a host from the mesh permanently. The last member cannot be evicted, because no host would be left to serve requests. */
export function evictMember(
  command: Pick<CommandOf<'member.evict'>, 'hostId' | 'reason'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const found = activeMember(view, command.hostId);
  if (!found.ok) return found;
  if (fullMembersOf(view).every(({ hostId }) => hostId === command.hostId)) {
    return refuse('conflict', msg('hosts.last-member', { host: found.member.name }));
  }
  const key = evictionRecords.key(command.hostId);
  const eviction: Eviction = {
    hostId: command.hostId,
    reason: command.reason ?? '',
    at: timestamp(context),
    by: context.actor.id,
  };
  return {
    ok: true,
    writes: [{ key, value: eviction }, ...revokeRootTokens(view, command.hostId)],
    body: eviction,
    primaryKey: key,
  };
}
