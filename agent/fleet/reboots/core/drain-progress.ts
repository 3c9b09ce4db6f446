import type { HostId } from '../../../../protocol/ids.ts';
import { fromDetail, msg } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import { LISTED_OUTAGES } from '../../../../protocol/schemas/fleet/reboot.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { MoveOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { intentOf } from '../../../foundation/hosts/core/hosts.ts';
import { isReachable } from '../../../foundation/hosts/core/placed-container.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import type { DrainVolumes } from '../../../workloads/apps/core/deploy/version-volumes.ts';
import { readMoveOperation } from '../../../workloads/apps/core/drains.ts';
import { awaitsCopies } from '../../../workloads/apps/core/file-copies.ts';
import { stuckRecords } from '../../../workloads/apps/records.ts';
import type { RebootRun } from './reboot-run.ts';

/** An empty volume gets its data when its app stops, unless that app stays. */
const SETTLING_MS = 120_000;

type DrainProgress = { readonly state: 'done' } | { readonly state: 'waiting' | 'failed'; readonly reason: Message };

interface Drained {
  readonly hostId: HostId;
  /** The containers of all hosts. */
  readonly containers: readonly Container[];
  readonly volumesOf: (drain: MoveOperationRecord) => DrainVolumes;
  readonly stepMs: number;
}

/**
 * Decides whether a host is as empty as it will get. A drain never ends while replicas stay on the host, so the reboot then goes
 * ahead during the drain. An app may lose its last ready replica only if the plan said so.
 */
export function drainProgress(
  view: CatalogView,
  run: Pick<RebootRun, 'id' | 'input'>,
  { hostId, containers, volumesOf, stepMs }: Drained,
): DrainProgress {
  const { outages, moveVolumes } = run.input;
  const intent = intentOf(view, hostId);
  const moving: DrainProgress = { state: 'waiting', reason: msg('reboots.wait-drain') };
  if (intent.reboot?.operationId !== run.id) return moving;
  if (intent.drainedAt !== undefined) return { state: 'done' };
  const { isAlone, drainId = '' } = intent.reboot;
  const drain = readMoveOperation(view, intent.drain?.operationId ?? drainId);
  if (intent.drain === undefined && !isAlone) {
    const reason = drain?.state === 'failed' && drain.problem ? fromDetail(drain.problem) : msg('reboots.drain-undone');
    return { state: 'failed', reason };
  }
  const left = containers.filter((c) => c.hostId === hostId && !['failed', 'completed'].includes(c.phase));
  const stuckOf = (container: Container) => view.get(stuckRecords.key(container.id));
  let mayStay = isAlone === true;
  for (const own of Map.groupBy(left, ({ appUid }) => appUid).values()) {
    const [first] = own;
    const app = first && readApp(view, first.stack, first.app);
    if (app === undefined || app.mode === 'global') continue;
    const name = `${app.stack}/${app.name}`;
    if (isJob(app)) return { state: 'waiting', reason: msg('reboots.wait-job', { app: name }) };
    // Replicas move in batches, so only the first ones are reported as stuck.
    const [stuck] = own.flatMap((container) => stuckOf(container) ?? []);
    if (!isAlone && (stuck === undefined || (stuck.rule === 'volume' && moveVolumes))) return moving;
    const isAnnounced = outages.length >= LISTED_OUTAGES || outages.some((outage) => outage.app === name);
    const servesElsewhere = containers.some(
      (c) => c.appUid === app.uid && c.hostId !== hostId && c.ready && isReachable(c),
    );
    if (!isAnnounced && !servesElsewhere && own.some(({ ready }) => ready)) {
      const reason = stuck ? fromDetail(stuck) : msg('whatif.no-host-left');
      return { state: 'waiting', reason: msg('reboots.wait-unplanned', { app: name, reason }) };
    }
    mayStay = true;
  }
  if (drain === undefined) return isAlone ? { state: 'done' } : moving;
  const { state } = volumesOf(drain);
  const isSettled = state === 'done' || (state === 'settling' && stepMs >= SETTLING_MS);
  return mayStay && isSettled && !drain.moves.some((move) => awaitsCopies(view, move, containers))
    ? { state: 'done' }
    : moving;
}
