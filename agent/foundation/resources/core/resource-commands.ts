import { actionOf } from '../../../../protocol/foundation/actions.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { AnyValues } from '../../../../protocol/resources/fields.ts';
import type { ResourceId, ResourceKind, ResourceTypes } from '../../../../protocol/resources/resource.ts';
import { teamRecords } from '../../access/records.ts';
import type { CommandDefinition } from '../../catalog/core/command.ts';
import { resourceRecords } from '../../catalog/core/resource-records.ts';
import type { CatalogView, DecideContext, Refused, Verdict, Write } from '../../catalog/core/verdict.ts';
import { refuse, timestamp } from '../../catalog/core/verdict.ts';
import { findRecord, listRecords, notFound, ownerResource, subjectOf } from './items.ts';
import { isSameValue } from './resolve-values.ts';

/** A change of one item. `before` is absent for a new item, and `after` for a deleted one. */
interface ItemChange<R> {
  readonly before: R | undefined;
  readonly after: R | undefined;
}

/** What the steward of a kind does besides storing it. */
export interface ResourceRules<R> {
  /** Default: one key for the whole kind, so that its limits hold. */
  readonly stewardKey?: string;
  /** The keys of other records that `decide` reads. A function gets the values of a put, or the id of a delete. */
  readonly references?: readonly string[] | ((values: Partial<R>) => readonly string[]);
  /** Refuses a change, or returns further writes. A write to the item's own key replaces the usual one. */
  decide?(change: ItemChange<R>, view: CatalogView, context: DecideContext): Refused | readonly Write[] | undefined;
}

type AnyRecord = ResourceTypes['record'];
type PutCommand = AnyValues & ResourceId & { readonly basedOn?: string };

function refuseTooMany(kind: ResourceKind, id: ResourceId, view: CatalogView): Refused | undefined {
  const max = kind.collection?.max[id.team === undefined ? 'mesh' : 'team'];
  if (max === undefined || listRecords(view, kind).filter(({ team }) => team === id.team).length < max)
    return undefined;
  const params = { subject: subjectOf(kind, id), max };
  return refuse('conflict', id.team ? msg('resources.too-many-in-team', params) : msg('resources.too-many', params));
}

/** Returns the record that a put command asks for. It is `before` itself if nothing changes. */
export function recordOf(
  { kind: _kind, basedOn: _basedOn, ...content }: PutCommand,
  before: AnyRecord | undefined,
  view: CatalogView,
  { nowMs, actor }: Pick<DecideContext, 'nowMs' | 'actor'>,
): AnyRecord {
  const team = content.team === undefined ? undefined : view.get(teamRecords.key(content.team));
  // Each change gets its own time, which serves as the item's version.
  const updatedAt = timestamp({ nowMs: Math.max(nowMs, Date.parse(before?.updatedAt ?? '') + 1 || 0) });
  const kept = {
    ...content,
    createdAt: before?.createdAt || updatedAt,
    ...(team && { teamCreatedAt: team.createdAt }),
  };
  if (before && isSameValue(before, { ...kept, updatedAt: before.updatedAt, updatedBy: before.updatedBy }))
    return before;
  return { ...kept, updatedAt, updatedBy: actor.id };
}

/** Returns the put and delete commands of a kind. */
export function resourceCommands(kind: ResourceKind, rules: ResourceRules<AnyRecord>): CommandDefinition[] {
  const records = resourceRecords(kind);

  function accept(id: ResourceId, change: ItemChange<AnyRecord>, view: CatalogView, context: DecideContext): Verdict {
    const key = records.key(id);
    const others = rules.decide?.(change, view, context) ?? [];
    if ('ok' in others) return others;
    const isWritten = change.after !== change.before && !others.some((write) => write.key === key);
    const writes = [...(isWritten ? [{ key, value: change.after }] : []), ...others];
    return { ok: true, writes, body: {}, primaryKey: key };
  }

  function put(command: PutCommand, view: CatalogView, context: DecideContext): Verdict {
    const { team, basedOn } = command;
    if (team !== undefined && view.get(teamRecords.key(team)) === undefined)
      return refuse('not-found', msg('access.not-found', { kind: 'team', name: team }));
    const before = findRecord(view, kind, command);
    if (basedOn !== undefined && basedOn !== (before?.updatedAt ?? ''))
      return refuse('precondition-failed', msg('resources.changed-meanwhile', { subject: subjectOf(kind, command) }));
    const refused = before === undefined ? refuseTooMany(kind, command, view) : undefined;
    return refused ?? accept(command, { before, after: recordOf(command, before, view, context) }, view, context);
  }

  function remove(id: ResourceId, view: CatalogView, context: DecideContext): Verdict {
    const before = findRecord(view, kind, id);
    if (before === undefined) return refuse('not-found', notFound(kind, id));
    return accept(id, { before, after: undefined }, view, context);
  }

  function define(verb: 'put' | 'delete', decide: typeof put): CommandDefinition {
    const name = actionOf(kind, verb);
    const definition: CommandDefinition<PutCommand> = {
      kind: name,
      action: name,
      resource: ownerResource,
      event(id) {
        const subject = subjectOf(kind, id);
        return verb === 'put'
          ? { kind: `${kind.name}.set`, message: msg('resources.saved', { subject }) }
          : { kind: `${kind.name}.deleted`, message: msg('resources.deleted', { subject }) };
      },
      steward: {
        stewardKey: () => rules.stewardKey ?? records.name,
        references: (id) => [
          records.key(id),
          ...(id.team === undefined ? [] : [teamRecords.key(id.team)]),
          ...(typeof rules.references === 'function' ? rules.references(id) : (rules.references ?? [])),
        ],
        decide,
      },
    };
    // The table passes a definition only commands of its own kind.
    return definition as CommandDefinition;
  }

  return [define('put', put), define('delete', remove)];
}
