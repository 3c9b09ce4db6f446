import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isAsleep } from '../../../protocol/sleep.ts';
import { isSettled } from '../../foundation/hosts/core/placed-container.ts';
import { isContainerOf, usesOfAll } from '../volumes/core/mounts.ts';
import type { VolumeTask } from '../volumes/volume-task.ts';
import type { StandbysContext } from './context.ts';
import { planFailover } from './core/failover.ts';
import type { StandbyReceiver } from './standby-receiver.ts';

/** A database first replays its log. */
const HEALTHY_MS = 15 * 60_000;

/** Performs a user's failover on the standby's host, and waits for the apps. */
export const failoverTask =
  (context: StandbysContext, receiver: StandbyReceiver): VolumeTask =>
  async ({ operation: { id, stack, volumes }, host: { hostId, name: host }, signal, report }) => {
    const { records, stateOf, waitUntil, view } = context;
    const plan = () => {
      const planned = planFailover(records, { stack, volume: volumes[0] ?? '' }, stateOf);
      if ('reason' in planned) throw new ShoalError('conflict', planned.reason);
      if (planned.standby.hostId !== hostId) throw new ShoalError('conflict', msg('standbys.changed'));
      return planned;
    };
    const { set } = plan();
    await receiver.promote(set, hostId, () => plan().standby, { operationId: id }, signal);
    report({ phase: 'switched' });
    const isHealthy = () =>
      usesOfAll(records, stack, volumes).every((use) => {
        const containers = (view.recordOf(hostId)?.containers ?? []).filter((container) =>
          isContainerOf(use, container),
        );
        if (containers.some(({ phase }) => phase === 'failed')) throw notHealthy();
        return (
          use.replicas === 0 ||
          isAsleep(use.app) ||
          use.app.state !== 'active' ||
          containers.filter(isSettled).length >= use.numbers.length
        );
      });
    const notHealthy = () => new ShoalError('container-unhealthy', msg('standbys.not-healthy', { host }));
    // A volume that had no standby yet keeps the apps waiting, until a user restores or resets it.
    if (volumes.length < set.names.length || !(await waitUntil(isHealthy, HEALTHY_MS, signal))) throw notHealthy();
  };
