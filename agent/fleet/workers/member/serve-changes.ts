import Type from 'typebox';
import type { HostId } from '../../../../protocol/ids.ts';
import { Event } from '../../../../protocol/schemas/foundation/event.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import type { EventsServices } from '../../../foundation/events/index.ts';
import { eventRecords } from '../../../foundation/events/records.ts';
import { memberRecords, supportedFeatureRecords } from '../../../foundation/hosts/records.ts';
import type { RequestOf } from '../../../foundation/mesh/define-call.ts';
import { admit, parseLimited } from '../../../foundation/mesh/worker/input-gate.ts';
import { scopeOf, type WorkerScope } from '../core/scope.ts';
import { mayWrite } from '../core/view.ts';
import { Features, writeCall } from '../uplink-calls.ts';
import { forWorkers, type WorkerSessions, type WorkerSessionsDeps } from './worker-sessions.ts';

export type ServeChangesDeps = WorkerSessionsDeps & EventsServices;
type SentWrites = RequestOf<typeof writeCall>;

const COST_LENGTH = 16 * 1024;

/** The only kinds of record that a worker can write. It can delete none. */
const writable = [
  { kind: eventRecords, schema: Event },
  { kind: supportedFeatureRecords, schema: Type.Object({ features: Features }) },
];

/** Rebuilds a write. Returns undefined if it is invalid, or if the worker may not make it. */
function admitWrite(scope: WorkerScope, { key, value = '' }: SentWrites[number]): Write | undefined {
  const schema = writable.find(({ kind }) => kind.owns(key))?.schema;
  const admitted = schema && admit(schema, parseLimited(Buffer.from(value)));
  const write = admitted?.ok ? { key, value: admitted.value } : undefined;
  return write && mayWrite(scope, write) ? write : undefined;
}

/** Serves the writes of workers. This member checks them, and then makes them under its own name. */
export function serveChanges(deps: ServeChangesDeps, sessions: WorkerSessions): void {
  const { calls, catalog, steward, view, events } = deps;

  /** Events are independent, so a refused one does not lose the others. Any other batch is refused as a whole. */
  async function write(worker: HostId, sent: SentWrites): Promise<void> {
    let refusedKey: string | undefined;
    await steward.changeRows(`${memberRecords.key(worker)}/writes`, () => {
      const scope = scopeOf({ catalog: catalogViewOf(catalog), hosts: view }, worker);
      const writes = sent.map((each) => admitWrite(scope, each));
      refusedKey = sent[writes.indexOf(undefined)]?.key;
      if (refusedKey !== undefined && !sent.every(({ key }) => eventRecords.owns(key))) return [];
      const hasRoom = () => sessions.takeEvent(scope.team ?? worker);
      return writes
        .filter((each) => each !== undefined)
        .map((each) => (eventRecords.owns(each.key) ? events.accept(each.value as Event, hasRoom) : each));
    });
    if (refusedKey !== undefined) throw sessions.audit(worker, 'workerWrite', refusedKey);
  }

  calls.serve(
    writeCall,
    (sent, { from }) => {
      const cost = sent.reduce(
        (sum, { key, value = '' }) => sum + Math.ceil((key.length + value.length + 1) / COST_LENGTH),
        0,
      );
      return sessions.change(from, Math.max(1, cost), () => write(from, sent));
    },
    forWorkers,
  );
}
