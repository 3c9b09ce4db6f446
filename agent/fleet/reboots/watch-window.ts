import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { watchRecords } from '../../foundation/catalog/watch-records.ts';
import { comingWindow } from './core/decisions.ts';
import { STEWARD_KEY } from './core/reboot-run.ts';
import type { RebootsDeps } from './deps.ts';
import { planReboot } from './plan-reboot.ts';
import { lastWindowRecord, rebootWindowRecord } from './records.ts';

const RECHECK_MS = 10 * 60_000;

/** Starts at most one run in each weekly window, as soon as a host needs one and the mesh can spare it. */
export function watchWindow(deps: RebootsDeps): void {
  const { controllers, catalog, records, clock, runner, events } = deps;
  let reportedAt: string | undefined;
  controllers.define({
    name: 'reboot-window',
    watches: [watchRecords(catalog, [rebootWindowRecord])],
    stewardKey: () => STEWARD_KEY,
    requires: ['synced', 'host-records', 'majority', 'resumed'],
    async reconcile(_key, signal) {
      const settings = records.get(rebootWindowRecord.key());
      const coming = settings && comingWindow(settings, clock.nowMs());
      if (settings === undefined || coming === undefined) return;
      const { isOpen, ...window } = coming;
      if (!isOpen) return { requeueAfterMs: Math.min(RECHECK_MS, Date.parse(window.opensAt) - clock.nowMs()) };
      if (records.get(lastWindowRecord.key())?.opensAt === window.opensAt) return { requeueAfterMs: RECHECK_MS };
      const { upgradePackages = false, moveVolumes = false, drainTimeoutMs, bootTimeoutMs } = settings;
      const options = { upgradePackages, moveVolumes, drainTimeoutMs, bootTimeoutMs };
      try {
        const plan = await planReboot(deps, { ...options, onlyIfNeeded: true });
        const command = { kind: 'reboot.start', ...options, ...plan, onlyIfNeeded: true, window } as const;
        if (plan.hosts.some(({ notRebooted }) => !notRebooted))
          await runner.run(command, { actor: { id: 'reboot-window', role: 'admin' }, signal });
      } catch (error) {
        if (!(error instanceof ShoalError) || error.code === 'host-unreachable') throw error;
        if (reportedAt !== window.opensAt && error.code !== 'in-progress') {
          reportedAt = window.opensAt;
          events.record({
            kind: 'reboot-window.blocked',
            message: msg('reboots.event-window-blocked', { reason: error.codedMessage }),
          });
        }
      }
      return { requeueAfterMs: RECHECK_MS };
    },
  });
}
