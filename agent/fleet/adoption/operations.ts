import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import { isAlive } from '../../../protocol/foundation/host-status.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { AdoptedProject, AppPort } from '../../../protocol/schemas/fleet/adoption.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import type { StackInput } from '../../../protocol/schemas/stacks/stack-operation.ts';
import { formatDuration } from '../../../protocol/units.ts';
import { imagesOf } from '../../../protocol/workloads/extra-containers.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import { defineHostTask } from '../../foundation/operations/host-tasks.ts';
import type { Op } from '../../foundation/operations/op.ts';
import { defineOperation, type OperationKind } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { LONG_TIMEOUT } from '../../foundation/operations/steps.ts';
import type { ChangeSet } from '../../stacks/deploys/core/change-set.ts';
import { stackOperationType } from '../../stacks/deploys/core/operation-types.ts';
import { deployStepsOf, performDeploy, stackSequence } from '../../stacks/deploys/deploy-stack.ts';
import { adoptedProjectRecords } from '../../stacks/deploys/records.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { stackRecords } from '../../workloads/apps/records.ts';
import type { AdoptedHost } from './adopted-host.ts';
import { awaitPorts, onlyPublished } from './await-ports.ts';
import { adoptVolumeWrites, releaseVolumeWrites } from './core/adopted-volumes.ts';
import { adoptionFinish, adoptionUndo, adoptionWrite, isKept, readAdoption } from './core/adoptions.ts';
import type { AdoptionDeps } from './deps.ts';
import type { Neighbours } from './neighbours.ts';
import { listOpenPorts } from './old-containers.ts';

/** Each waits for a host that reboots, since only that host can leave its containers in a known state. */
const task = { input: AdoptedProject, result: Type.Null(), waitsForHost: true };
const prepareTask = defineHostTask('adoption.prepare', { ...task, result: Type.Array(AppPort) });
const Image = Type.Object({ image: Type.String(), resolvedImage: Type.Optional(Type.String()) });
const pullTask = defineHostTask('adoption.pull', { ...task, input: Type.Array(Image) });
const takeOverTask = defineHostTask('adoption.take-over', task);
const giveBackTask = defineHostTask('adoption.give-back', { ...task, result: Type.Array(Type.String()) });
const removeTask = defineHostTask('adoption.remove', task);

const stewardKey = ({ stack = '' }) => stackRecords.key(stack);

/** Defines the adoption of a project, its undo, and the removal of its old containers. */
export function defineAdoptionOperations(
  deps: AdoptionDeps,
  host: AdoptedHost,
  neighbours: Neighbours,
): Record<'adopt' | 'undo' | 'finish', OperationKind> {
  const { records, clock, hostTasks, view } = deps;
  const now = () => timestamp({ nowMs: clock.nowMs() });
  const done = () => null;
  hostTasks.serve(prepareTask, async (adoption, { signal }) => {
    await host.prepare(adoption, signal);
    return listOpenPorts(deps, adoption.containers, signal);
  });
  hostTasks.serve(pullTask, (images, { signal }) =>
    Promise.all(images.map((image) => deps.fetchImage(image, signal))).then(done),
  );
  hostTasks.serve(takeOverTask, async (adoption, { signal }) => {
    await host.takeOver(adoption, signal);
    // The new containers may look up their neighbours at once.
    return neighbours.refresh(signal).then(done);
  });
  hostTasks.serve(giveBackTask, (adoption, { signal }) => host.giveBack(adoption, signal));
  hostTasks.serve(removeTask, (adoption, { signal }) => host.removeContainers(adoption, signal).then(done));

  /** Returns the work of a step. A step that is repeated may find that the record is gone. */
  const withAdoption =
    (op: Op<object>, work: (step: StepScope, adoption: AdoptedProject) => Promise<unknown>) =>
    async (step: StepScope) => {
      const adoption = readAdoption(records, op.stack);
      if (isKept(adoption)) await work(step, adoption);
    };

  const startOld = (op: Op<object>) =>
    withAdoption(op, async (step, adoption) => {
      const names = await step.onHost(adoption.hostId, giveBackTask, adoption);
      if (names.length > 0) op.note(msg('adoption.not-started', { names }));
      await step.write(() => [
        ...releaseVolumeWrites(records, adoption),
        { key: adoptedProjectRecords.key(op.stack), value: undefined },
      ]);
      if (op.record.kind === 'stack-adopt')
        op.note(msg('adoption.given-back', { project: adoption.project, host: adoption.hostName }));
    });

  const adopt = defineOperation<StackInput>(stackOperationType('stack-adopt'), {
    ...stackSequence(deps),
    // Two sides of a partition could start the old containers and the new ones.
    quorum: 'majority',
    plan: ({ input }) => [
      'pull-images',
      'adopt-volumes',
      'stop-old-containers',
      ...deployStepsOf(input),
      'measure-downtime',
    ],
    async run(op) {
      let before = { stoppedAtMs: 0, ports: [] as AppPort[] };
      op.undo('start-old-containers', startOld(op), LONG_TIMEOUT);
      const stopOld = async (changes: ChangeSet) => {
        // Docker has the layers, but not yet under the names of the mesh's registry.
        const images = changes.document.apps
          .flatMap(({ spec, images: pinned }) => imagesOf({ spec, ...pinned }))
          .map(({ image, resolvedImage }) => ({ image, ...(resolvedImage && { resolvedImage }) }));
        await op.step(
          'pull-images',
          withAdoption(op, (step, { hostId }) => step.onHost(hostId, pullTask, images)),
        );
        let ports: AppPort[] = [];
        const adoptVolumes = withAdoption(op, async (step, adoption) => {
          ports = onlyPublished(changes, await step.onHost(adoption.hostId, prepareTask, adoption));
          await step.write(() => adoptVolumeWrites(records, adoption, now()));
        });
        before = await op.step('adopt-volumes', async (step) => {
          await adoptVolumes(step);
          return { stoppedAtMs: clock.nowMs(), ports };
        });
        await op.step(
          'stop-old-containers',
          withAdoption(op, (step, adoption) => step.onHost(adoption.hostId, takeOverTask, adoption)),
        );
      };
      const measureDowntime = (changes: ChangeSet) =>
        op.step(
          'measure-downtime',
          withAdoption(op, async (step, adoption) => {
            await awaitPorts(deps, step, adoption, changes, before.ports);
            const downtimeMs = Math.max(0, Math.round((clock.nowMs() - before.stoppedAtMs) / 100) * 100);
            step.summary = { message: msg('adoption.downtime', { duration: formatDuration(downtimeMs) }) };
            return step.write(() => [adoptionWrite({ ...adoption, downtimeMs })]);
          }),
        );
      await performDeploy(deps, op, stopOld, measureDowntime);
    },
  });

  const removeStack = (op: Op<object>, name: StepName) =>
    op.step(name, async (step) => {
      if (readStack(records, op.stack)) await step.run({ kind: 'stack.delete', stack: op.stack, others: 'remove' });
    });

  const undo = defineOperation(adoptionUndo, {
    stewardKey,
    quorum: 'majority',
    plan: () => ['check-old-containers', 'delete-apps', 'start-old-containers', 'delete-stack'],
    async run(op) {
      await op.step(
        'check-old-containers',
        withAdoption(op, async (step, adoption) => {
          if (!isAlive(view.host(adoption.hostId)?.status))
            throw new ShoalError('host-unreachable', msg('adoption.host-down', { host: adoption.hostName }));
          await step.onHost(adoption.hostId, prepareTask, {
            ...adoption,
            containers: adoption.containers.map((old) => ({ ...old, id: old.name })),
          });
        }),
      );
      await removeStack(op, 'delete-apps');
      await op.step('start-old-containers', startOld(op), LONG_TIMEOUT);
      await removeStack(op, 'delete-stack');
    },
  });

  const finish = defineOperation(adoptionFinish, {
    stewardKey,
    plan: () => ['remove-old-containers'],
    run: (op) =>
      op.step(
        'remove-old-containers',
        withAdoption(op, async (step, adoption) => {
          const isGone = view.host(adoption.hostId) === undefined;
          if (!isGone) await step.onHost(adoption.hostId, removeTask, adoption);
          // The host deletes the record when the stack has no more neighbours there.
          const { proxy: _, ...rest } = adoption;
          const value = isGone ? undefined : { ...rest, containers: [], volumes: [] };
          await step.write(() => [{ key: adoptedProjectRecords.key(op.stack), value }]);
        }),
      ),
  });
  return { adopt, undo, finish };
}
