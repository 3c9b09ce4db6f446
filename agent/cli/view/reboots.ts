import type { RebootStep } from '../../../protocol/schemas/fleet/reboot.ts';
import type { RebootOperation } from '../../../protocol/schemas/foundation/operation.ts';
import { printableLine } from './format.ts';

const reasons: Record<NonNullable<RebootStep['notRebooted']>, string> = {
  offline: 'it is offline',
  unsupported: 'install.sh has not set it up under systemd',
  'not-needed': 'it needs no reboot',
  'window-closed': 'the window has closed',
  removed: 'it was removed',
  stopped: 'the run has ended',
};

/** Describes a host of a rolling reboot, such as `h2 draining: waiting for the job shop/report to end`. */
export function rebootStepText(host: RebootStep, { steps = [], waitingFor }: Partial<RebootOperation> = {}): string {
  const isCurrent = host === steps.find(({ step }) => !['done', 'skipped', 'failed'].includes(step));
  const detail =
    isCurrent && waitingFor ? `waiting for ${waitingFor.detail}` : host.notRebooted && reasons[host.notRebooted];
  return printableLine(`${host.hostName} ${host.step}${detail ? `: ${detail}` : ''}`);
}
