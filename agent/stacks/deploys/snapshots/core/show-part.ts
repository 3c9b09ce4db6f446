import { toDetail } from '../../../../../protocol/messages/message.ts';
import type { VolumePart, VolumePartRecord } from '../../../../../protocol/schemas/foundation/operation.ts';
import type { Step, StepName } from '../../../../../protocol/schemas/foundation/operation-step.ts';
import { operationName } from '../../../../foundation/operations/core/messages.ts';
import { stepTitle } from '../../../../foundation/operations/core/steps.ts';

/** The index of the step that runs in each phase. */
const positions = { pending: -1, copying: 0, stopping: 1, finalizing: 1, switched: 2 } as const;

/** Returns one host's part of a snapshot or restore as the API shows it, with a step for each of its phases. */
export function showPart(part: VolumePartRecord, hostName: string): VolumePart {
  const { kind, state, phase, hostId, volumes, bytes, totalBytes } = part;
  const names: readonly StepName[] =
    kind === 'snapshot-part'
      ? [`take-snapshot ${volumes.join(', ')}`]
      : [`restore-volume ${volumes.join(', ')}`, `stop-and-switch ${hostName}`, `wait-for-apps ${hostName}`];
  const stateAt = (index: number): Step['state'] => {
    if (state === 'succeeded' || index < positions[phase]) return 'done';
    if (index === positions[phase]) return state;
    return state === 'running' ? 'pending' : 'skipped';
  };
  const steps = names.map(
    (name, index): Step => ({
      name,
      title: toDetail(stepTitle(name), 512),
      depth: 0,
      state: stateAt(index),
      hostId,
      hostName,
      ...(index === 0 && { bytes, totalBytes }),
    }),
  );
  return {
    ...part,
    title: toDetail(operationName(part), 512),
    subject: { type: 'volume', name: volumes[0] ?? '' },
    hostName,
    steps,
    done: steps.filter((step) => step.state === 'done').length,
    total: steps.length,
  };
}
