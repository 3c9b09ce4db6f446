import { ShoalError } from '../../../protocol/errors.ts';
import { isDown, isUp } from '../../../protocol/foundation/host-status.ts';
import type { HostId, OperationId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import {
  isSequential,
  type OperationRecord,
  type SequentialRecord,
} from '../../../protocol/schemas/foundation/operation.ts';
import { ownerOf } from '../access/core/access.ts';
import type { Stored } from '../catalog/catalog.ts';
import type { Actor } from '../catalog/core/permission.ts';
import type { CatalogView } from '../catalog/core/verdict.ts';
import type { CatalogServices } from '../catalog/index.ts';
import { operationRecords } from '../catalog/records.ts';
import type { EventsServices } from '../events/index.ts';
import type { HostsServices } from '../hosts/index.ts';
import type { HostView } from '../hosts/mesh-view.ts';
import type { Log } from '../lib/log.ts';
import { validatorOf } from '../lib/validator-of.ts';
import type { MeshServices } from '../mesh/index.ts';
import { recordEnds } from './change-operation.ts';
import { operationWrite, readOperation } from './core/lifecycle.ts';
import { rivalOf, stackOf } from './core/locks.ts';
import { mayRun } from './core/may-run.ts';
import { isActive } from './core/steps.ts';
import { Journal } from './journal.ts';
import { Op } from './op.ts';
import type { OperationKind } from './operation-kind.ts';
import type { RunningOperations } from './running-operations.ts';
import type { RunContext } from './steps.ts';

const RECHECK_MS = 1_000;

export type OperationsDeps = CatalogServices &
  MeshServices &
  EventsServices &
  Pick<HostsServices, 'controllers' | 'view' | 'hostChanges'> &
  Pick<RunContext, 'records' | 'clock' | 'hostTasks' | 'senders'> & {
    readonly kindOf: (record: OperationRecord) => OperationKind | undefined;
    readonly hostId: HostId;
    readonly log: Log;
    readonly runningOperations: RunningOperations;
  };

/** Checks whether this member reaches enough others to run an operation. */
export function hasQuorum({ view, kindOf }: OperationsDeps, record: SequentialRecord): boolean {
  const { majority, isolated } = view.conditions();
  return (
    majority ||
    mayRun(record, kindOf(record)?.sequence?.quorum ?? 'half', {
      hasMajority: majority,
      isIsolated: isolated,
      members: view.members(),
      isUp: (hostId) => isUp(view.host(hostId)?.status),
    })
  );
}

export function stewardKeyOfOperation({ records, kindOf }: OperationsDeps, id: string): string {
  const record = readOperation(records, id);
  return (record && kindOf(record)?.stewardKey(record)) ?? id;
}

/** Checks whether an operation's subject, or one of its locks, belongs to another operation. */
export const isOrphan = ({ records, kindOf }: OperationsDeps, record: OperationRecord): boolean =>
  rivalOf(records, record, kindOf) !== undefined || kindOf(record)?.isReferenced?.(records, record) === false;

export const isAny = (_operation: OperationRecord): _operation is OperationRecord => true;

function awaitsUser({ kindOf }: OperationsDeps, record: OperationRecord): boolean {
  if (isSequential(record)) return record.paused !== undefined;
  return kindOf(record)?.present?.(record, false).waiting?.isForUser === true;
}

/** Names the hosts that are down, and that an operation works on or that have containers of its app or stack. */
export function silentHostsOf({ view }: OperationsDeps, record: OperationRecord): string[] {
  const stack = stackOf(record);
  const steps = isSequential(record) ? record.steps.filter(isActive) : [];
  const isInvolved = ({ hostId, record: reported }: HostView) =>
    ('hostId' in record && record.hostId === hostId) ||
    steps.some((step) => step.hostId === hostId) ||
    reported?.containers.some((each) => each.stack === stack && (!('app' in record) || each.app === record.app));
  return view.hosts().flatMap((host) => (isDown(host.status) && isInvolved(host) ? host.name : []));
}

/** A user who leaves must not strand an operation halfway. */
function defaultActor(view: CatalogView, { actor: id, actorRole, stack }: SequentialRecord): Actor {
  if (actorRole === 'admin') return { id, role: 'admin' };
  const team = stack && ownerOf(view, 'stack', stack);
  return { id, role: 'member', teams: team ? [{ team, role: 'developer' }] : [] };
}

/** Runs each sequential operation on its steward. The key is its id. */
export function runOperations(deps: OperationsDeps): void {
  const { controllers, runningOperations, catalog, hostChanges, mesh, kindOf } = deps;
  const journals = new Map<string, Journal>();
  const stewardKeyOf = (id: string) => stewardKeyOfOperation(deps, id);
  hostChanges.liveness.on(() => {
    for (const journal of journals.values()) journal.check();
  });
  controllers.define({
    name: 'operations',
    watches: [runningOperations.watch(isSequential, ({ id }) => (journals.has(id) ? [] : [id]))],
    keys: () => runningOperations.list(isSequential).map(({ id }) => id),
    stewardKey: stewardKeyOf,
    requires: ['synced'],
    // An operation may wait for hours, which must not hold up others. The commands that start them have limits.
    concurrency: Number.POSITIVE_INFINITY,
    async reconcile(id, signal) {
      const stored = catalog.get(operationRecords.key(id as OperationId)) as Stored<SequentialRecord> | undefined;
      if (stored?.value.state !== 'running') return;
      const { value: record } = stored;
      const kind = kindOf(record);
      const sequence = kind?.sequence;
      if (sequence === undefined) throw new Error(`no module runs operations of kind ${record.kind}`);
      if (!mesh.hasEveryRecord()) return { requeueAfterMs: RECHECK_MS / 10 };
      if (sequence.isReady?.(record) === false) return { requeueAfterMs: RECHECK_MS };
      const stewardKey = stewardKeyOf(id);
      // The rename of its stack changes the key. The steward of the new key then starts from the top, with the new name.
      const isOwn = () =>
        deps.isReady() && stewardKeyOf(id) === stewardKey && hasQuorum(deps, record) && !isOrphan(deps, record);
      using journal = new Journal(deps, stored, stewardKey, isOwn);
      signal.addEventListener('abort', () => journal.interrupt());
      journals.set(id, journal);
      try {
        return await execute(deps, journal, sequence);
      } catch (error) {
        if (!journal.signal.aborted) throw error;
        return { requeueAfterMs: RECHECK_MS };
      } finally {
        journals.delete(id);
      }
    },
  });
}

async function execute(deps: OperationsDeps, journal: Journal, sequence: NonNullable<OperationKind['sequence']>) {
  const { records, view, hostId, log, events } = deps;
  const { id, input, stack, approvedNeeds, keptVersion } = journal.record;
  const isRelated = (other: OperationRecord) => other.id === id || stackOf(other) === stack;
  const context: RunContext = {
    ...deps,
    journal,
    actor: () => ({
      ...(sequence.actor?.(journal.record) ?? defaultActor(records, journal.record)),
      ...(approvedNeeds && { approvedNeeds }),
      ...(stack && keptVersion && { keptVersion: { stack, app: keptVersion.app, number: keptVersion.number } }),
    }),
    awaitsUser: () => deps.runningOperations.list(isAny).some((each) => isRelated(each) && awaitsUser(deps, each)),
    silentHosts: () => silentHostsOf(deps, journal.record),
    explain(error) {
      if (error instanceof ShoalError) return error;
      log.error({ error, operation: id }, 'an operation failed unexpectedly');
      return new ShoalError('internal', msg('operations.internal', { host: view.nameOf(hostId) }));
    },
  };
  const ended = await Op.execute<object>(context, async (op) => {
    if (!validatorOf(sequence.input).Check(input)) throw new Error('the input does not match its schema');
    await sequence.run(op);
  });
  recordEnds(events, [operationWrite(ended)]);
}
