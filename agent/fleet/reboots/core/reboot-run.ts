import type { HostId } from '../../../../protocol/ids.ts';
import { type NotRebooted, RebootInput, type RebootTurn } from '../../../../protocol/schemas/fleet/reboot.ts';
import type { StepName } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { RecordOf } from '../../../foundation/operations/core/operation-type.ts';
import { operationType } from '../../../foundation/operations/core/operation-type.ts';
import { findStep, isActive } from '../../../foundation/operations/core/steps.ts';

/** The steward of this key runs rolling reboots. */
export const STEWARD_KEY = 'reboots';
export const LOCK = 'reboot';

export type RebootRun = RecordOf<RebootInput>;

export const reboot = operationType('reboot', RebootInput);

export const stepOf = ({ name }: RebootTurn): StepName => `reboot ${name}`;

/** The steps within a host's turn, in their order. */
const stages = ['check', 'drain', 'upgrade-packages', 'restart-machine', 'recover', 'uncordon'] as const;
export type Stage = (typeof stages)[number];

/** Returns the host whose turn it is, and the last step that has begun within that turn. */
export function currentTurn({ state, steps, input }: RebootRun) {
  const name = state === 'running' ? steps.find(isActive)?.path[0] : undefined;
  const host = input.hosts.find((each) => stepOf(each) === name);
  if (host === undefined) return undefined;
  const stage = stages.findLast((each) => findStep(steps, stepOf(host), `${each} ${host.name}`)) ?? 'check';
  return { hostId: host.id, stage };
}

/** Returns the hosts that a run has left out because its window had closed. */
export const missedHosts = ({ facts }: Pick<RebootRun, 'facts'>): HostId[] => facts?.missedHostIds ?? [];

/** Returns why a host is left out, if it is. With a package upgrade, the need for a reboot is known only afterwards. */
export function whySkipped(
  { onlyIfNeeded, upgradePackages }: Pick<RebootInput, 'onlyIfNeeded' | 'upgradePackages'>,
  machine: { readonly isSupported: boolean; readonly needsReboot: boolean } | undefined,
): NotRebooted | undefined {
  if (machine === undefined) return 'offline';
  if (!machine.isSupported) return 'unsupported';
  return onlyIfNeeded && !upgradePackages && !machine.needsReboot ? 'not-needed' : undefined;
}
