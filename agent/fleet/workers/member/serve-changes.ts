import type { HostId } from '../../../../protocol/ids.ts';
import type { Event } from '../../../../protocol/schemas/foundation/event.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import type { AnyRecordKind } from '../../../foundation/catalog/core/record-kind.ts';
import type { Write } from '../../../foundation/catalog/core/verdict.ts';
import { createRecordValidator } from '../../../foundation/catalog/record-validator.ts';
import type { EventsServices } from '../../../foundation/events/index.ts';
import { eventRecords } from '../../../foundation/events/records.ts';
import { memberRecords } from '../../../foundation/hosts/records.ts';
import { scopeOf } from '../core/scope.ts';
import { mayRun, mayWrite } from '../core/view.ts';
import { commandCall, writeCall } from '../uplink-calls.ts';
import { actorOf, forWorkers, type WorkerSessions, type WorkerSessionsDeps } from './worker-sessions.ts';

export type ServeChangesDeps = WorkerSessionsDeps & EventsServices & { readonly recordKinds: readonly AnyRecordKind[] };

const COST_LENGTH = 16 * 1024;
const costOf = (value: unknown): number => Math.ceil(JSON.stringify(value).length / COST_LENGTH);

/** Serves the writes and commands of workers. This member checks them, and then makes them under its own name. */
export function serveChanges(deps: ServeChangesDeps, sessions: WorkerSessions): void {
  const { calls, catalog, steward, runner, commands, view, events } = deps;
  const validate = createRecordValidator(deps.recordKinds);
  const scopeFor = (worker: HostId) => scopeOf({ catalog: catalogViewOf(catalog), hosts: view }, worker);

  /** A batch is all or nothing. Events are independent, so a refused one does not lose the others. */
  async function write(worker: HostId, writes: readonly Write[]): Promise<void> {
    let refused: readonly Write[] = [];
    await steward.change(`${memberRecords.key(worker)}/writes`, () => {
      const scope = scopeFor(worker);
      const isValid = ({ key, value }: Write) => value === undefined || validate(key, value) === undefined;
      refused = writes.filter((each) => !isValid(each) || !mayWrite(scope, each));
      if (refused.length > 0 && !writes.every(({ key }) => eventRecords.owns(key))) return [];
      const hasRoom = () => sessions.takeEvent(scope.team ?? worker);
      return writes
        .filter((each) => !refused.includes(each))
        .map((each) => (eventRecords.owns(each.key) ? events.adopt(each.value as Event, hasRoom) : each));
    });
    if (refused[0] !== undefined) throw sessions.audit(worker, 'workerWrite', refused[0].key);
  }

  calls.serve(
    writeCall,
    (sent, { from }) => {
      const writes = sent.map(({ key, value }) => ({ key, value }));
      const cost = writes.reduce((sum, each) => sum + costOf(each), 0);
      return sessions.change(from, Math.max(1, cost), () => write(from, writes));
    },
    forWorkers,
  );
  calls.serve(
    commandCall,
    ({ command, idempotencyKey }, { from, signal }) =>
      sessions.change(from, costOf(command), async () => {
        if (!mayRun(scopeFor(from), command)) throw sessions.audit(from, 'workerCommand', command.kind);
        runner.validate(command);
        const actor = { id: actorOf(view.nameOf(from)), role: 'admin' } as const;
        const { isSingleCopy: _, ...result } = await commands.run(command, {
          actor,
          signal,
          ...(idempotencyKey && { idempotencyKey }),
        });
        return result;
      }),
    forWorkers,
  );
}
