import type { HostId } from '../../../../protocol/ids.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { HostIntent } from '../../../../protocol/schemas/foundation/host.ts';
import type { Move } from '../../../../protocol/schemas/foundation/operation.ts';
import type { CatalogView, Write } from '../../../foundation/catalog/core/verdict.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import { hostIntentRecords } from '../../../foundation/hosts/records.ts';
import type { Context } from '../../../foundation/lib/core/context.ts';
import { operationWrite, readOperation } from '../../../foundation/operations/core/lifecycle.ts';
import { lockHolderOf } from '../../../foundation/operations/core/locks.ts';
import { drainHost, readMoveOperation } from '../../../workloads/apps/core/drains.ts';
import type { RebootRun } from './reboot-run.ts';
import { currentTurn, LOCK, reboot } from './reboot-run.ts';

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
  const operation = hold ? readOperation(view, hold.operationId) : lockHolderOf(view, { name: LOCK });
  const run = reboot.is(operation) ? operation : undefined;
  const turn = run && currentTurn(run);
  const stage = turn?.hostId === host.hostId ? turn.stage : undefined;
  if (hold === undefined) return run && stage === 'drain' ? take(view, run, intent, host) : [];
  if (stage === 'upgrade-packages' || stage === 'restart-machine')
    return hold.mayGoDown ? [] : [intentWrite({ ...intent, reboot: { ...hold, mayGoDown: true } })];
  if ((stage !== undefined && stage !== 'uncordon') || !host.isHealthy) return [];
  if (hold.drainId === undefined || (intent.drain && intent.drain.operationId !== hold.drainId))
    return [intentWrite(free)];
  const drain = intent.drain && readMoveOperation(view, hold.drainId);
  if (drain?.state === 'running')
    return drain.cancelRequested ? [] : [operationWrite({ ...drain, cancelRequested: true, isWithdrawn: true })];
  const { drainedAt: _drainedAt, drain: _drain, ...restored } = free;
  return [intentWrite({ ...restored, cordoned: hold.wasCordoned })];
}

function take(view: CatalogView, run: RebootRun, intent: HostIntent, host: HeldHost): readonly Write[] {
  const hold = { operationId: run.id, wasCordoned: intent.cordoned };
  if ((intent.drain ?? intent.drainedAt) !== undefined) return [intentWrite({ ...intent, reboot: hold })];
  const verdict = drainHost(
    {
      kind: 'host.drain',
      hostId: host.hostId,
      deadlineMs: DRAIN_DEADLINE_MS,
      moveVolumes: run.input.moveVolumes === true,
      moves: host.moves().slice(0, limits.moves),
    },
    view,
    { ...host, actor: { id: run.actor, role: 'admin' }, acceptedBy: run.acceptedBy, hash: () => '' },
  );
  if (!verdict.ok || verdict.operation === undefined)
    return [intentWrite({ ...intent, reboot: { ...hold, isAlone: true } })];
  const withDrain = { ...hold, drainId: verdict.operation.id };
  return verdict.writes.map((write) =>
    write.key === verdict.primaryKey ? { ...write, value: { ...write.value, reboot: withDrain } } : write,
  );
}
