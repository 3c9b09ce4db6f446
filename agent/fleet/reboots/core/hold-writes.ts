import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { HostIntent } from '../../../../protocol/schemas/foundation/host.ts';
import type { Move, RebootOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import { hostIntentRecords } from '../../../foundation/hosts/records.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { operationWrite } from '../../../foundation/operations/core/lifecycle.ts';
import { drainHost, readMoveOperation } from '../../../workloads/apps/core/drains.ts';
import { readReboot } from './decisions.ts';

/** The run has its own timeout, which stops no container. */
const DRAIN_DEADLINE_MS = 7 * 86_400_000;

interface HeldHost extends Context {
  readonly hostId: HostId;
  readonly isHealthy: boolean;
  readonly moves: () => Move[];
}

const intentWrite = (value: HostIntent): Write => ({ key: hostIntentRecords.key(value.hostId as HostId), value });

/** Takes a host out of service when its turn comes, and puts it back once it is healthy, however its run has ended. */
export function holdWrites(view: CatalogView, host: HeldHost): readonly Write[] {
  const intent = intentOf(view, host.hostId);
  const { reboot: hold, ...free } = intent;
  const run = readReboot(view, hold?.operationId);
  const step = run?.state === 'running' ? run.steps.find(({ hostId }) => hostId === host.hostId)?.step : undefined;
  if (hold === undefined) return run && step === 'draining' ? take(view, run, intent, host) : [];
  if (step === 'upgrading' || step === 'rebooting')
    return hold.mayGoDown ? [] : [intentWrite({ ...intent, reboot: { ...hold, mayGoDown: true } })];
  if (step === 'waiting' || step === 'draining' || step === 'recovering' || !host.isHealthy) return [];
  if (hold.drainId === undefined || (intent.drain && intent.drain.operationId !== hold.drainId))
    return [intentWrite(free)];
  const drain = intent.drain && readMoveOperation(view, hold.drainId);
  if (drain?.state === 'running')
    return drain.cancelRequested ? [] : [operationWrite({ ...drain, cancelRequested: true })];
  const { drainedAt: _drainedAt, drain: _drain, ...restored } = free;
  return [intentWrite({ ...restored, cordoned: hold.wasCordoned })];
}

function take(view: CatalogView, run: RebootOperationRecord, intent: HostIntent, host: HeldHost): readonly Write[] {
  const hold = { operationId: run.id, wasCordoned: intent.cordoned };
  if ((intent.drain ?? intent.drainedAt) !== undefined) return [intentWrite({ ...intent, reboot: hold })];
  const verdict = drainHost(
    {
      kind: 'host.drain',
      hostId: host.hostId,
      deadlineMs: DRAIN_DEADLINE_MS,
      moveVolumes: run.moveVolumes === true,
      moves: host.moves().slice(0, limits.moves),
    },
    view,
    { ...host, actor: { id: run.actor, role: 'admin' }, acceptedBy: run.acceptedBy, hash: () => '' },
  );
  if (!verdict.ok || verdict.operation === undefined)
    return [intentWrite({ ...intent, reboot: { ...hold, isAlone: true } })];
  const reboot = { ...hold, drainId: verdict.operation.id };
  return verdict.writes.map((write) =>
    write.key === verdict.primaryKey ? { ...write, value: { ...write.value, reboot } } : write,
  );
}
