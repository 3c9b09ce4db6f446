import { endEvent } from '../../../protocol/foundation/operation-messages.ts';
import type { OperationRecord } from '../../../protocol/schemas/foundation/operation.ts';
import type { Write } from '../catalog/core/verdict.ts';
import { operationRecords } from '../catalog/records.ts';
import type { Steward } from '../catalog/steward.ts';
import type { EventRecorder } from '../events/event-recorder.ts';

type Events = Pick<EventRecorder, 'record'>;

/** Records an event for each operation that these stored writes have ended. */
export function recordEnds(events: Events, writes: readonly Write[]): void {
  for (const { key, value } of writes) {
    const event = operationRecords.owns(key) && value !== undefined && endEvent(value as OperationRecord);
    if (event) events.record(event);
  }
}

/** Applies a controller's writes with `Steward.change`. If they end an operation, it records the event. */
export async function changeOperation(
  { steward, events }: { readonly steward: Pick<Steward, 'change'>; readonly events: Events },
  stewardKey: string,
  computeWrites: () => readonly Write[],
): Promise<void> {
  let writes: readonly Write[] = [];
  await steward.change(stewardKey, () => {
    writes = computeWrites();
    return writes;
  });
  recordEnds(events, writes);
}
