import { isTemporary, ShoalError } from '../../../protocol/errors.ts';
import { formatMessage, msg } from '../../../protocol/messages/message.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import type { UpgradedHost } from '../../../protocol/schemas/fleet/release.ts';
import { releaseLimits } from '../../../protocol/schemas/fleet/release.ts';
import type { StepName } from '../../../protocol/schemas/foundation/operation-step.ts';
import { timestamp } from '../../foundation/catalog/core/verdict.ts';
import type { EventsServices } from '../../foundation/events/index.ts';
import type { MeshView } from '../../foundation/hosts/mesh-view.ts';
import { restartRecords } from '../../foundation/hosts/records.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { OperationKind } from '../../foundation/operations/operation-kind.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf, LONG_TIMEOUT, USUAL_TIMEOUT } from '../../foundation/operations/steps.ts';
import type { ReleasesApi } from './api.ts';
import { meshUpgrade, STEWARD_KEY } from './core/decisions.ts';
import { downloadTask, switchTask } from './host-upgrader.ts';
import { workerReleaseRecord } from './records.ts';
import { behindEvent, type WorkerUpgrades } from './worker-upgrades.ts';

const OFFLINE_MS = 60_000;
const DOWNLOAD_MS = 30 * 60_000;
/** How long an upgrade waits for all its workers together. */
const WORKERS_MS = 5 * 60_000;
const POLL_MS = 1_000;

export interface UpgradeMeshDeps extends EventsServices {
  readonly view: MeshView;
  readonly clock: Clock;
}

/** Upgrades the members in a fixed order, so that the two sides of a partition never restart different hosts, and then the workers. */
export const upgradeMesh = (
  deps: UpgradeMeshDeps,
  workerUpgrades: WorkerUpgrades,
  planMeshUpgrade: ReleasesApi['planMeshUpgrade'],
): OperationKind =>
  defineOperation(meshUpgrade, {
    stewardKey: () => STEWARD_KEY,
    plan: ({ input: { members, workers } }) => [
      ...members.map(stepOf),
      ...(workers.length > 0 ? (['notify-workers'] as const) : []),
      ...workers.map(stepOf),
    ],
    // An admin has confirmed a downgrade or an unsigned archive for one upgrade only.
    retry: ({ input: { release, members } }) =>
      planMeshUpgrade({ release, skipOffline: members.some(({ skip }) => skip === 'offline') }),
    async run(op) {
      const { release, unverified, members, workers } = op.input;
      op.atEnd(({ problem }) => {
        if (problem !== undefined) op.note(msg('releases.cancelled'));
        return [];
      });
      // An attempt fails only after a user has resumed the upgrade.
      for (const member of members)
        await op.step(stepOf(member), (step) => upgradeOrPause(deps, step, member), { retry: () => 0 });
      if (workers.length === 0) return;
      await op.step('notify-workers', async (step) => {
        await step.pause();
        const value = { operationId: op.record.id, release, ...(unverified && { unverified }) };
        await step.write(() => [{ key: workerReleaseRecord.key(), value }]);
      });
      await op.all(
        workers.map((worker) => [stepOf(worker), (step) => watchWorker(deps, workerUpgrades, step, worker)]),
      );
    },
  });

const stepOf = ({ name }: UpgradedHost): StepName => `upgrade-host ${name}`;

const skipCodes = {
  offline: 'releases.skip-offline',
  current: 'releases.skip-current',
  removed: 'releases.skip-removed',
  behind: 'releases.skip-behind',
} as const;

function leaveAlone(step: StepScope, why: keyof typeof skipCodes): void {
  step.summary = { message: msg(skipCodes[why]), isSkipped: why !== 'current' };
}

async function upgradeOrPause(deps: UpgradeMeshDeps, step: StepScope, member: UpgradedHost): Promise<void> {
  const { view, events } = deps;
  if (member.skip !== undefined) return leaveAlone(step, member.skip);
  const failure = await failureOf(upgradeMember(deps, step, member));
  if (failure === undefined) return;
  if (!view.isMember(member.id)) return leaveAlone(step, 'removed');
  step.signal.throwIfAborted();
  if (isTemporary(failure) && view.conditions().isolated) {
    // The side that lost contact with most hosts must not pause the work of the other side.
    await step.wait(msg('operations.waiting-for-majority'), () => !view.conditions().isolated, LONG_TIMEOUT);
  } else {
    const message = msg('releases.host-failed', { host: member.name, reason: reasonOf(failure) });
    const { id, paused } = step.record;
    if (paused?.detail !== formatMessage(message))
      events.record({ kind: 'mesh-upgrade.host-failed', message, operation: id });
    await step.pause(message);
  }
  throw failure;
}

function reasonOf({ code, codedMessage }: ShoalError): Message {
  if (code === 'host-unreachable') return msg('releases.unreachable');
  return code === 'timeout' ? msg('releases.timed-out') : codedMessage;
}

async function upgradeMember({ view, clock }: UpgradeMeshDeps, turn: StepScope, { id, name }: UpgradedHost) {
  const { attempt } = turn;
  const download = async (step: StepScope): Promise<boolean> => {
    await step.pause();
    const dueMs = clock.monotonicMs() + OFFLINE_MS;
    await step.wait(
      msg('operations.waiting-for-host', { host: name }),
      () => {
        if (view.aliveIds().includes(id)) return true;
        if (view.isMember(id) && clock.monotonicMs() < dueMs) return false;
        throw new ShoalError('host-unreachable', msg('releases.unreachable'));
      },
      USUAL_TIMEOUT,
    );
    const isStaged = await step.onHost(id, downloadTask, { attempt });
    // After a pause the host is asked again, so that no restart is announced for one that has failed meanwhile.
    return step.record.paused === undefined ? isStaged : download(step);
  };
  const restart = async (step: StepScope): Promise<void> => {
    const key = restartRecords.key(id);
    await step.step(`announce-restart ${name}`, (inner) =>
      inner.write(() => [{ key, value: { untilAt: timestamp({ nowMs: clock.nowMs() + releaseLimits.restartMs }) } }]),
    );
    try {
      await step.onHost(id, switchTask, { attempt });
    } finally {
      await step.write(() => [{ key, value: undefined }]);
    }
  };
  if (await turn.step(`download-release ${name}`, download, { timeoutMs: DOWNLOAD_MS }))
    await turn.step(`restart-agent ${name}`, restart, { timeoutMs: releaseLimits.restartMs, isUninterruptible: true });
}

/** Waits for a worker, which its own steward upgrades. One that fails or is late is skipped, and never pauses the upgrade. */
async function watchWorker(
  deps: UpgradeMeshDeps,
  workerUpgrades: WorkerUpgrades,
  step: StepScope,
  worker: UpgradedHost,
): Promise<void> {
  const { view, events } = deps;
  const { id, name, skip } = worker;
  if (skip !== undefined) return leaveAlone(step, skip);
  await step.pause();
  const isPaused = () => step.record.paused !== undefined;
  const isOver = () => isPaused() || !view.isHost(id) || workerUpgrades.isUpgraded(id);
  // A detail for each of many workers might not fit into the record, so an event has the reason.
  const failure = await failureOf(
    step.wait(msg('operations.waiting-for-host', { host: view.nameOf(id) }), isOver, {
      timeoutMs: WORKERS_MS,
      isWork: true,
      intervalMs: POLL_MS,
    }),
  );
  step.signal.throwIfAborted();
  if (!view.isHost(id)) return leaveAlone(step, 'removed');
  if (failure === undefined) return isPaused() ? watchWorker(deps, workerUpgrades, step, worker) : undefined;
  const reason =
    failure.code === 'timeout' ? msg('releases.worker-late', { minutes: WORKERS_MS / 60_000 }) : failure.codedMessage;
  events.record({ ...behindEvent(id, name, reason), operation: step.record.id });
  leaveAlone(step, 'behind');
}
