import { limits } from '../../../protocol/limits.ts';
import { Event } from '../../../protocol/schemas/foundation/event.ts';
import { defineRecordKind } from '../catalog/core/record-kind.ts';

/** The timeline. Event ids sort by time. */
export const eventRecords = defineRecordKind({
  name: 'events',
  schema: Event,
  path: (id: string) => id,
  idOf: (event) => [event.id] as const,
  topics: ['events'],
  retention: { maxAgeMs: limits.eventRetentionMs, maxCount: limits.events },
});

/** The events of teams and users who are over their share of the timeline. They displace only each other. */
export const surplusEventRecords = defineRecordKind({
  name: 'surplusevents',
  schema: Event,
  path: (id: string) => id,
  idOf: (event) => [event.id] as const,
  topics: ['events'],
  retention: { maxAgeMs: limits.eventRetentionMs, maxCount: limits.surplusEvents },
});

export const eventKinds = [eventRecords, surplusEventRecords];
