import { msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { BackupOperation, BackupOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { waitingOfSteps } from '../../../foundation/operations/core/steps.ts';
import type { OperationKind } from '../../../foundation/operations/operation-kind.ts';
import { stewardField } from '../../../foundation/operations/steward-field.ts';
import { sumOf } from './core/backup-index.ts';
import { keyOfVolume, openVolumesOf, tasksOf } from './core/tasks.ts';
import type { OffsiteDeps } from './deps.ts';
import { BACKUPS_STEWARD_KEY } from './records.ts';

const titleCodes = {
  'backup-run': 'offsite.title-run',
  'backup-prune': 'offsite.title-prune',
  'backup-check': 'offsite.title-check',
} as const;

/** The phases of each kind after `opening`, with their titles. */
const phasesOf = {
  'backup-run': [
    ['volumes', 'offsite.step-volumes'],
    ['catalog', 'offsite.step-catalog'],
  ],
  'backup-prune': [['repository', 'offsite.step-prune']],
  'backup-check': [['repository', 'offsite.step-check']],
} as const;

/** Describes backups, prunes and checks, which `runOperations` performs. */
export const backupOperationKind = (deps: OffsiteDeps): OperationKind<BackupOperationRecord> => ({
  stewardKey: () => BACKUPS_STEWARD_KEY,
  present: (record) => present(deps, record),
  retry: ({ kind, target }) => ({ kind: 'backup.start', operation: kind, target }),
});

function present({ records, view }: OffsiteDeps, record: BackupOperationRecord): BackupOperation {
  const { id, kind, target, state, phase, total, createdAt } = record;
  const tasks = state === 'running' ? tasksOf(records, id) : [];
  const done = sumOf(
    tasks,
    (task) => task.wanted.length - openVolumesOf(task).length + Number(task.isDone && task.hostPath !== undefined),
  );
  const reads = tasks.flatMap((task): Step | [] => {
    const { hostId, bytes } = task;
    const name = task.hostPath ?? openVolumesOf(task).map(keyOfVolume)[0];
    if (task.isDone || name === undefined) return [];
    const title = toDetail(msg('operations.named', { name }), 512);
    const hostName = view.nameOf(hostId);
    return {
      name: `${hostName} ${name}`,
      title,
      depth: 1,
      state: 'running',
      phase: 'copying',
      hostId,
      hostName,
      bytes,
    };
  });
  const steps = phaseSteps(record).flatMap((step) => (step.name === 'volumes' ? [step, ...reads] : step));
  const waiting = waitingOfSteps(steps, createdAt);
  return {
    ...record,
    ...stewardField(view, BACKUPS_STEWARD_KEY),
    title: toDetail(msg(titleCodes[kind], { target })),
    subject: { type: 'backup-target', name: target },
    steps,
    ...(waiting && { waiting }),
    done: state === 'running' ? Math.min(done, total) : phase === 'catalog' ? total : 0,
  };
}

function phaseSteps({ kind, state, phase, createdAt }: BackupOperationRecord): Step[] {
  const phases = [['opening', 'offsite.step-open'] as const, ...phasesOf[kind]];
  const current = phase === 'locked' ? 0 : phases.findIndex(([name]) => name === phase);
  return phases.map(([name, code], index) => {
    const step = { name, title: toDetail(msg(code)), depth: 0 };
    if (state === 'succeeded' || index < current) return { ...step, state: 'done' };
    if (index > current) return { ...step, state: state === 'running' ? 'pending' : 'skipped' };
    if (state !== 'running' || phase !== 'locked') return { ...step, state };
    return { ...step, state: 'waiting', since: createdAt, ...toDetail(msg('offsite.waiting-for-lock')) };
  });
}
