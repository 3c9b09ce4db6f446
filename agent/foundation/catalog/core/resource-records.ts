import { defaultsOf } from '../../../../protocol/resources/fields.ts';
import type { ResourceId, ResourceKind, TypeOf } from '../../../../protocol/resources/resource.ts';
import { pathOf, pluralOf } from '../../../../protocol/resources/resource.ts';
import type { RecordKey, RecordKind } from './record-kind.ts';
import { defineRecordKind } from './record-kind.ts';
import type { Topic } from './topics.ts';
import type { CatalogView } from './verdict.ts';

/** The catalog records of a kind of resource. */
export type ResourceRecords<K extends ResourceKind> = RecordKind<TypeOf<K, 'record'>, [id?: ResourceId]>;

/** Returns the first segment of the keys of a collection, which may contain only letters. */
export const recordNameOf = ({ name }: Pick<ResourceKind, 'name'>): string => pluralOf(name).replaceAll('-', '');

/** Returns the record kind that stores a kind of resource. `serveResource` lists it in its module's declaration. */
export function resourceRecords<K extends ResourceKind>(kind: K, topics: readonly Topic[] = []): ResourceRecords<K> {
  const common = { schema: kind.record, topics: ['hosts', ...topics] } as const;
  const records = kind.collection
    ? defineRecordKind({
        ...common,
        name: recordNameOf(kind),
        path: (id: ResourceId = {}) => pathOf(id),
        idOf: (record) => [record] as const,
      })
    : defineRecordKind({ ...common, name: `settings/${kind.name}` });
  return records as ResourceRecords<K>;
}

/** Returns a setting that needs no field. If it was never set, it has its defaults and empty timestamps. */
export function readSetting<K extends ResourceKind>(view: Pick<CatalogView, 'get'>, kind: K): TypeOf<K, 'record'> {
  const stored = view.get(`settings/${kind.name}` as RecordKey<TypeOf<K, 'record'>>);
  return stored ?? { ...defaultsOf(kind.fields), createdAt: '', updatedAt: '', updatedBy: '' };
}
