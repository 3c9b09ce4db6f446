import { msg } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import type { ResourceId, ResourceKind, ResourceTypes, TypeOf } from '../../../../protocol/resources/resource.ts';
import { hasDefaults, pathOf } from '../../../../protocol/resources/resource.ts';
import { teamRecords } from '../../access/records.ts';
import type { Resource } from '../../catalog/core/permission.ts';
import { mapReadable } from '../../catalog/core/reading.ts';
import { readSetting, resourceRecords } from '../../catalog/core/resource-records.ts';
import type { CatalogView } from '../../catalog/core/verdict.ts';

type Records = Pick<CatalogView, 'get' | 'list' | 'listReadable'>;
type AnyRecord = ResourceTypes['record'];

/** Returns what an actor needs a permission on to use an item. */
export const ownerResource = ({ team }: ResourceId): Resource =>
  team === undefined ? { type: 'mesh' } : { type: 'team', team };

/** Checks whether the team of an item has been deleted. A later team of the same name does not inherit the item. */
export const isOrphanItem = (view: Pick<CatalogView, 'get'>, { team, teamCreatedAt }: AnyRecord): boolean =>
  team !== undefined && view.get(teamRecords.key(team))?.createdAt !== teamCreatedAt;

/** Returns the record of an item, if it exists. Omit `id` for a setting. */
export function findRecord<K extends ResourceKind>(
  view: Pick<CatalogView, 'get'>,
  kind: K,
  id: ResourceId = {},
): TypeOf<K, 'record'> | undefined {
  if (hasDefaults(kind)) return readSetting(view, kind);
  const record = view.get(resourceRecords(kind).key(id));
  return record === undefined || isOrphanItem(view, record) ? undefined : record;
}

/** Returns the records of all items of a kind. */
export function listRecords<K extends ResourceKind>(view: Records, kind: K): TypeOf<K, 'record'>[] {
  if (kind.collection === undefined) return [findRecord(view, kind)].filter((record) => record !== undefined);
  return mapReadable(view.listReadable(resourceRecords(kind).prefix()), ({ value }) =>
    isOrphanItem(view, value) ? [] : [value],
  );
}

/** Returns what the API may say about a record. */
export function summaryOf({ encrypted = {}, teamCreatedAt: _team, ...rest }: AnyRecord): ResourceTypes['summary'] {
  return { ...rest, secrets: Object.keys(encrypted).sort() };
}

/** Names an item in a message. */
export function subjectOf(kind: ResourceKind, id: ResourceId): Message {
  const noun = { code: `nouns.${kind.name}`, params: {} };
  return kind.collection ? msg('resources.named', { noun, name: pathOf(id) }) : noun;
}

/** Says that an item does not exist. */
export const notFound = (kind: ResourceKind, id: ResourceId = {}): Message =>
  kind.collection
    ? msg('resources.not-found', { subject: subjectOf(kind, id) })
    : msg('resources.not-set', { noun: subjectOf(kind, id) });
