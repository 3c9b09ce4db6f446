import { fromDetail, type Message, msg } from '../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../protocol/schemas/host.ts';
import type {
  AppOperationRecord,
  MoveOperationRecord,
  OperationState,
  Refusal,
} from '../../../protocol/schemas/operation.ts';

type OperationKind = (AppOperationRecord | MoveOperationRecord)['kind'];

const kindCodes = {
  deploy: 'apps.kind-deploy',
  upgrade: 'apps.kind-upgrade',
  restart: 'apps.kind-restart',
  rollback: 'apps.kind-rollback',
  scale: 'apps.kind-scale',
  undeploy: 'apps.kind-undeploy',
  'delete-app': 'apps.kind-delete-app',
  drain: 'apps.kind-drain',
  rebalance: 'apps.kind-rebalance',
} as const;

const stateCodes = {
  running: 'apps.operation-running',
  succeeded: 'apps.operation-succeeded',
  failed: 'apps.operation-failed',
  cancelled: 'apps.operation-cancelled',
} as const;

const alreadyEndedCodes = {
  succeeded: 'apps.already-succeeded',
  failed: 'apps.already-failed',
  cancelled: 'apps.already-cancelled',
} as const;

const phaseCodes = {
  claimed: 'apps.phase-claimed',
  pulling: 'apps.phase-pulling',
  creating: 'apps.phase-creating',
  starting: 'apps.phase-starting',
  running: 'apps.phase-running',
  paused: 'apps.phase-paused',
  stopping: 'apps.phase-stopping',
  stopped: 'apps.phase-stopped',
  backoff: 'apps.phase-backoff',
  completed: 'apps.phase-completed',
  failed: 'apps.phase-failed',
  removing: 'apps.phase-removing',
} as const;

export const operationKindName = (kind: OperationKind): Message => msg(kindCodes[kind]);

export const phaseName = (phase: ContainerState['phase']): Message => msg(phaseCodes[phase]);

/** Names an app operation in an event, for example "upgrade of team/web". */
export const appOperationName = ({ kind, group, app }: AppOperationRecord): Message =>
  msg('apps.operation-of', { kind: operationKindName(kind), subject: `${group}/${app}` });

/** Returns the event message for the end of an operation, followed by `detail` if there is one. */
export function operationEnded(operation: Message, state: OperationState, detail?: Message): Message {
  const outcome = msg(stateCodes[state], { operation });
  return detail === undefined ? outcome : msg('common.labelled', { label: outcome, text: detail });
}

/** Says that an operation cannot be cancelled because it has ended. */
export const alreadyEnded = (id: string, state: Exclude<OperationState, 'running'>): Message =>
  msg(alreadyEndedCodes[state], { id });

/** Returns a host's reason for refusing replicas, prefixed with the name of the host. */
export const refusalMessage = (refusal: Pick<Refusal, 'hostName' | 'detail' | 'codedDetail'>): Message =>
  msg('common.labelled', { label: refusal.hostName, text: fromDetail(refusal) });
