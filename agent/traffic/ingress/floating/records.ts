import { FloatingFailure, FloatingRecord, floatingRange } from '../../../../protocol/schemas/traffic/floating.ts';
import { defineRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import { resourceRecords } from '../../../foundation/catalog/core/resource-records.ts';

/** Who has a floating address. The ingress has neither field. */
export type Owner = Pick<FloatingRecord, 'stack' | 'app'>;

/** No stack can have the name `_ingress`. */
const path = ({ stack, app }: Owner) => (stack === undefined ? '_ingress' : `${stack}/${app}`);

export const floatingRangeRecord = resourceRecords(floatingRange);

/** The floating addresses in use. Two apps that take one address in a partition write different keys, so both records are kept. */
export const floatingRecords = defineRecordKind({
  name: 'floating',
  schema: FloatingRecord,
  isPerStack: true,
  path,
  idOf: (record) => [record] as const,
  topics: ['apps'],
});

/** The addresses that do not have exactly one holder. The steward of the routes writes them. */
export const floatingFailureRecords = defineRecordKind({
  name: 'floatingfailures',
  schema: FloatingFailure,
  isPerStack: true,
  path,
  idOf: (failure) => [failure] as const,
  topics: ['apps', 'hosts'],
});
