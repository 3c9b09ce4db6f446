import { isProblemKind, problemKinds } from '../../../../../protocol/health/problem-kinds.ts';
import { newId } from '../../../../../protocol/ids.ts';
import { msg } from '../../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../../protocol/schemas/commands.ts';
import { type Silence, silenceLimits } from '../../../../../protocol/schemas/health/silence.ts';
import { ownerOf } from '../../../../foundation/access/core/access.ts';
import { teamRecords } from '../../../../foundation/access/records.ts';
import {
  accept,
  type CatalogView,
  type DecideContext,
  refuse,
  refuseField,
  timestamp,
  type Verdict,
} from '../../../../foundation/catalog/core/verdict.ts';
import { appRecords, stackRecords } from '../../../../workloads/apps/records.ts';
import { silenceRecords } from '../records.ts';

/** A new team does not inherit the silences of a deleted one with its name. */
function isActive(view: CatalogView, { team, createdAt, expiresAt }: Silence, nowMs: number): boolean {
  const ownerSince = team === undefined ? '' : view.get(teamRecords.key(team))?.createdAt;
  return nowMs < Date.parse(expiresAt) && ownerSince !== undefined && ownerSince <= createdAt;
}

export const activeSilences = (view: CatalogView, nowMs: number): Silence[] =>
  view.listReadable(silenceRecords.prefix()).flatMap(({ value }) => (isActive(view, value, nowMs) ? value : []));

/**
 * Checks whether a silence covers an incident.
 *
 * @param team the team that owns the incident. For an incident of a host, it is the team whose channel would get it
 */
export const covers = (
  silence: Silence,
  { kind, stack, app, hostId }: Partial<Record<'kind' | 'stack' | 'app' | 'hostId', string | undefined>>,
  team: string | undefined,
): boolean =>
  [
    [silence.team, team],
    [silence.stack, stack],
    [silence.app, app],
    [silence.host?.id, hostId],
    [silence.alertKind, kind],
  ].every(([wanted, actual]) => wanted === undefined || wanted === actual);

/** Creates a silence, and deletes those of its owner that have ended. */
export function createSilence(
  { kind: _kind, durationMs, ...scope }: CommandOf<'silence.create'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { team, stack, app, alertKind } = scope;
  const { nowMs, rng, actor } = context;
  const missing = (kind: string, name: string) =>
    refuseField('not-found', `/${kind}`, msg('access.not-found', { kind, name }));
  if (team !== undefined && view.get(teamRecords.key(team)) === undefined) return missing('team', team);
  if (alertKind !== undefined && !isProblemKind(alertKind)) {
    const detail = msg('silences.unknown-kind', { kind: alertKind, kinds: Object.keys(problemKinds).join(', ') });
    return refuseField('invalid-request', '/alertKind', detail);
  }
  if (stack === undefined) {
    if (app !== undefined) return refuseField('invalid-request', '/stack', msg('silences.stack-required'));
  } else {
    const isForeign = team !== undefined && ownerOf(view, 'stack', stack) !== team;
    if (isForeign || view.get(stackRecords.key(stack)) === undefined) return missing('stack', stack);
    if (app !== undefined && view.get(appRecords.key(stack, app)) === undefined) return missing('app', app);
  }
  const own = view.listReadable(silenceRecords.prefix()).filter(({ value }) => value.team === team);
  const ended = own.filter(({ value }) => !isActive(view, value, nowMs));
  const max = silenceLimits.perTeam;
  if (own.length - ended.length >= max) return refuse('conflict', msg('silences.too-many', { max }));
  const value: Silence = {
    id: newId('silence', nowMs, rng),
    ...scope,
    createdBy: actor.id,
    createdAt: timestamp(context),
    expiresAt: timestamp({ nowMs: nowMs + durationMs }),
  };
  const deletions = ended.map(({ key }) => ({ key, value: undefined }));
  return accept(value, { key: silenceRecords.key(value.id), value }, ...deletions);
}

export function deleteSilence({ silence: id, team }: CommandOf<'silence.delete'>, view: CatalogView): Verdict {
  const key = silenceRecords.key(id);
  const silence = view.get(key);
  if (silence === undefined || silence.team !== team) return refuse('not-found', msg('silences.not-found', { id }));
  return accept({}, { key, value: undefined });
}
