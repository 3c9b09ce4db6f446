import { UsageDay } from '../../../protocol/schemas/tenancy/quota.ts';
import { defineRecordKind } from '../../foundation/catalog/core/record-kind.ts';

/** Usage by day. Teams are spread over a fixed number of shards, so more teams need no more records. */
export const usageRecords = defineRecordKind({
  name: 'usage',
  schema: UsageDay,
  path: (day: string, shard: number) => `${day}/${shard}`,
  idOf: ({ day, shard }) => [day, shard] as const,
  retention: { isOnDisk: true },
});
