import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import type { ConfirmSwitch } from './confirm-switch.ts';
import type { VolumesContext } from './context.ts';
import { currentCopy, generationOf, isCurrent } from './core/copies.ts';
import { type CopyChange, changeCopies } from './core/copy-writes.ts';
import type { CreateInput } from './core/operations.ts';
import { volumeCreation, volumeReset } from './core/operations.ts';
import { copyRecords } from './records.ts';
import { defineVolumeOperation } from './volume-steps.ts';
import type { TaskContext } from './volume-task.ts';
import { defineVolumeTask } from './volume-task.ts';
import type { VolumeTasks } from './volume-tasks.ts';

const createTask = defineVolumeTask('volumes.create', volumeCreation);
const resetTask = defineVolumeTask('volumes.reset', volumeReset);

const creationStepOf = ({ volumes, adopt }: CreateInput): StepName =>
  adopt === undefined ? `create-volume ${volumes[0]}` : `adopt-volume ${adopt}`;

/** Gives a new volume an empty copy on a host, or adopts a Docker volume as its copy. */
export function createVolumeOnHost(context: VolumesContext, tasks: VolumeTasks): OperationKind {
  tasks.serve(createTask, (task) => {
    const { adopt } = task.operation.input;
    return adopt === undefined ? task.replaceCopy(async () => {}) : adoptVolume(context, task, adopt);
  });
  return defineVolumeOperation(context, volumeCreation, {
    plan: (input) => [creationStepOf(input)],
    retry: ({ hostId, input: { adopt, settings } }, volume) => ({
      kind: 'volume.create',
      ...volume,
      ...settings,
      hostId,
      ...(adopt && { adopt }),
    }),
    run: ({ op, onHost }) => onHost(creationStepOf(op.input), createTask),
  });
}

/** Replaces the current copy of a volume with an empty one. */
export function resetVolumeOnHost(
  context: VolumesContext,
  tasks: VolumeTasks,
  confirmSwitch: ConfirmSwitch,
): OperationKind {
  tasks.serve(resetTask, ({ operation, replaceCopy }) => replaceCopy(async () => {}, operation.createdAt));
  return defineVolumeOperation(context, volumeReset, {
    plan: ({ volumes }) => ['confirm-switch', `reset-volume ${volumes[0]}`],
    async run({ op, operation: { stack, hostId }, onHost }) {
      const [volume = ''] = op.input.volumes;
      // On its own host, the reset confirms the switch as it makes it.
      const isElsewhere = () => currentCopy(context.records, stack, volume)?.hostId !== hostId;
      await op.step(
        'confirm-switch',
        (step) => confirmSwitch(step, stack, isElsewhere() ? [volume] : []),
        LONG_TIMEOUT,
      );
      await onHost(`reset-volume ${volume}`, resetTask);
    },
  });
}

async function adoptVolume({ records, write }: VolumesContext, task: TaskContext, name: string): Promise<void> {
  const { id, stack } = task.operation;
  const { hostId, name: host, localCopies: copies, isPlain } = task.host;
  const found = await isPlain(name, task.signal);
  if (found === undefined) throw new ShoalError('not-found', msg('volumes.adopt-not-found', { name, host }));
  if (!found) throw new ShoalError('conflict', msg('volumes.adopt-not-local', { name }));
  const known = records
    .list(copyRecords.prefix())
    .flatMap(({ value }) => (value.hostId === hostId && value.dockerName === name ? value : []));
  // An old copy of the same stack can be adopted, to get its data back. It then no longer expires.
  const owner = known.find((copy) => copy.stack !== stack || generationOf(copy) === 0 || isCurrent(records, copy));
  if (owner !== undefined)
    throw new ShoalError('conflict', msg('volumes.adopt-taken', { name, volume: `${owner.stack}/${owner.volume}` }));
  const copy = { ...copies.describe(stack, task.volume, name), isAdopted: true };
  const releases = known.map((old): CopyChange => ({ do: 'release', copy: old }));
  await write(changeCopies(records, ...releases, { do: 'activate', copy, with: { operationId: id } }));
}
