import { fromDetail, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ContainerState } from '../../../../protocol/schemas/foundation/host.ts';
import type { Refusal } from '../../../../protocol/schemas/foundation/operation.ts';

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

export const phaseName = (phase: ContainerState['phase']): Message => msg(phaseCodes[phase]);

/** Returns a host's reason for refusing replicas, prefixed with the name of the host. */
export const refusalMessage = (refusal: Pick<Refusal, 'hostName' | 'detail' | 'codedDetail'>): Message =>
  msg('common.labelled', { label: refusal.hostName, text: fromDetail(refusal) });
