import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { askServer } from '../ask-server.ts';
import { type DatabaseId, fullNameOf } from '../core/databases.ts';
import type { DatabasesDeps } from '../deps.ts';
import { type CopyProgress, STALL_MS, withSize } from './core/first-copy.ts';
import { holderOf } from './core/replicas.ts';
import { MEASURE_DATA } from './scripts.ts';

const MEASURE_EVERY_MS = 10_000;

/**
 * Returns a check of whether a new cluster takes writes. Call it about once a second. While writes wait, it measures the standbys in
 * the background, because the recorded size of a large volume changes too rarely.
 *
 * The check throws a ShoalError timeout after 3 minutes in which no write was possible and no standby's copy grew.
 */
export function watchFirstCopy(deps: DatabasesDeps, step: StepScope, id: DatabaseId): () => boolean {
  const { clock, hostsApi, access } = deps;
  let progress: CopyProgress = { advancedMs: clock.monotonicMs(), mostBytes: new Map() };
  let measuredMs = Number.NEGATIVE_INFINITY;

  async function measure({ hostId, id: containerId, replica }: Container): Promise<void> {
    const server = { hostId, containerId, engine: 'postgres', tenant: access.tenantOf(step.actor, id.stack) } as const;
    const text = await askServer(deps, server, MEASURE_DATA, { timeoutMs: 3 * MEASURE_EVERY_MS });
    progress = withSize(progress, replica, Number.parseInt(text, 10) || 0, clock.monotonicMs());
  }

  return () => {
    const nowMs = clock.monotonicMs();
    const containers = hostsApi.containers({ stack: id.stack, app: id.name });
    const primary = holderOf(containers, 'primary');
    if (primary !== undefined && holderOf(containers, 'sync') !== undefined) {
      progress = { ...progress, advancedMs: nowMs };
      return true;
    }
    if (nowMs - progress.advancedMs >= STALL_MS)
      throw new ShoalError('timeout', msg('ha.stalled', { database: fullNameOf(id), minutes: STALL_MS / 60_000 }));
    // Without a primary there is nothing to copy from. A standby that cannot be measured makes no progress.
    if (primary !== undefined && nowMs - measuredMs >= MEASURE_EVERY_MS) {
      measuredMs = nowMs;
      void Promise.allSettled(containers.filter((each) => each !== primary).map(measure));
    }
    return false;
  };
}
