import type { ContainerId } from '../../../../protocol/ids.ts';
import { copyDetail, fromDetail, msg, toDetail } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import type { DeployRef } from '../../../../protocol/schemas/foundation/deploy-ref.ts';
import type { AppOperation, AppOperationRecord } from '../../../../protocol/schemas/foundation/operation.ts';
import type { Step } from '../../../../protocol/schemas/foundation/operation-step.ts';
import { STEP_DETAIL_MAX } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { RolloutView } from '../../../../protocol/schemas/workloads/rollout.ts';
import { versionName } from '../../../../protocol/stacks/deploy-history.ts';
import { waitingOfSteps } from '../../../foundation/operations/core/steps.ts';

/**
 * A replica is `waiting` while its old container runs and its turn has not come, `auction` until it is placed, and `reserved` once it
 * is claimed. It then follows the container's phase, and ends as `healthy` or `removed`.
 */
const states = {
  waiting: 'pending',
  auction: 'running',
  reserved: 'running',
  pulling: 'running',
  created: 'running',
  started: 'running',
  healthy: 'done',
  stopped: 'done',
  backoff: 'waiting',
  failed: 'failed',
  removing: 'running',
  removed: 'done',
} as const;

/** The progress of one replica. */
export interface ReplicaStep
  extends Pick<Step, 'hostId' | 'hostName' | 'since' | 'detail' | 'codedDetail' | 'bytes' | 'totalBytes' | 'peers'> {
  readonly replica: number;
  readonly containerId?: ContainerId;
  readonly step: keyof typeof states;
}

const titleCodes = {
  deploy: 'apps.title-deploy',
  upgrade: 'apps.title-upgrade',
  restart: 'apps.title-restart',
  rollback: 'apps.title-rollback',
  scale: 'apps.title-scale',
  undeploy: 'apps.title-undeploy',
  'delete-app': 'apps.title-delete',
} as const;

/** Returns the fields that an app operation shares with all others. */
export function describeOperation(
  record: AppOperationRecord,
  replicas: readonly ReplicaStep[],
  rollout: RolloutView | undefined,
  deploy?: DeployRef,
): Pick<AppOperation, 'title' | 'subject' | 'steps' | 'waiting' | 'paused'> {
  const steps = replicas.map((replica) => toStep(record, replica));
  const hold = rollout && holdOfRollout(`${record.stack}/${record.app}`, rollout);
  const waiting = hold ?? waitForPeers(record) ?? waitingOfSteps(steps, record.createdAt);
  return {
    title: toDetail(titleOf(record, deploy), 512),
    subject: { type: 'app', name: record.app },
    steps,
    ...(waiting && { waiting }),
    ...(hold && rollout.paused && { paused: copyDetail(hold) }),
  };
}

/** The job of a release command, and the app of a stack that is gone, have no deploy. Their version is left out. */
function subjectOf(
  { stack, app: name, version, stackOperationId }: AppOperationRecord,
  deploy?: DeployRef,
): Message | string {
  const app = `${stack}/${name}`;
  if (version === undefined || (stackOperationId && deploy === undefined)) return app;
  return msg(deploy ? 'apps.title-of-deploy' : 'apps.title-version', { app, version: versionName(version, deploy) });
}

/** Returns a title such as `deploy shop/web v3, 5 replicas in eu`, or `restart shop/web from deploy 7, 5 replicas`. */
function titleOf(record: AppOperationRecord, deploy: DeployRef | undefined): Message {
  const { kind, replicas, cluster, skipped, runId } = record;
  let title = msg(titleCodes[kind], { app: subjectOf(record, deploy) });
  // Only operations on global apps have `skipped`, and only those on jobs have a run.
  if (skipped !== undefined) title = msg('apps.title-global', { title });
  else if (replicas !== undefined && runId === undefined) title = msg('apps.title-replicas', { title, replicas });
  // Most meshes have only the default cluster, so it is not named.
  return cluster === undefined || cluster === 'default' ? title : msg('apps.title-cluster', { title, cluster });
}

function toStep(record: AppOperationRecord, { replica, containerId, step: phase, ...rest }: ReplicaStep): Step {
  const fields = { ...rest, ...(phase === 'auction' && record.awaitedMachines) };
  return {
    name: containerId === undefined ? `replica ${replica}` : `container ${containerId}`,
    title: toDetail(msg('operations.named', { name: `${record.stack}/${record.app}/${replica}` })),
    depth: 0,
    state: stepStateOf(record, phase, fields.detail),
    phase,
    ...fields,
  };
}

/** A replica in an auction, or one that has started, is `waiting` if a detail says what holds it up. */
function stepStateOf(
  record: AppOperationRecord,
  phase: ReplicaStep['step'],
  detail: string | undefined,
): Step['state'] {
  if (record.state === 'succeeded') return 'done';
  const isHeldUp = (phase === 'auction' || phase === 'started') && detail !== undefined;
  return isHeldUp ? 'waiting' : states[phase];
}

function waitForPeers({ state, awaitedPeers = [], createdAt }: AppOperationRecord): AppOperation['waiting'] {
  if (state !== 'running' || awaitedPeers.length === 0) return undefined;
  const apps = awaitedPeers.map(({ app }) => app);
  return { ...toDetail(msg('apps.waiting-for-peers', { apps }), STEP_DETAIL_MAX), since: createdAt };
}

function holdOfRollout(app: string, { phase, paused, openedAt }: RolloutView): AppOperation['waiting'] {
  if (paused !== undefined)
    return {
      ...toDetail(msg('apps.waiting-for-resume', { app, reason: fromDetail(paused) }), STEP_DETAIL_MAX),
      since: paused.at,
      isForUser: true,
    };
  return phase === 'holding'
    ? { ...toDetail(msg('apps.waiting-for-continue', { app })), since: openedAt, isForUser: true }
    : undefined;
}
