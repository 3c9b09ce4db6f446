import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import type { MessageKey } from '../text/messages.ts';

const steps: Readonly<Record<string, MessageKey>> = {
  'host-unreachable': 'next.hostDown',
  'engine-unavailable': 'next.hostDown',
  'not-found': 'next.gone',
  cancelled: 'next.again',
  'no-answer': 'next.unreachable',
  'console-failed': 'next.reload',
  unauthenticated: 'next.signIn',
  'code-required': 'next.fix',
  forbidden: 'next.forbidden',
  'invalid-request': 'next.fix',
  unplaceable: 'next.unplaceable',
  'image-not-found': 'next.image',
  'container-exited': 'next.exited',
  'container-unhealthy': 'next.exited',
  conflict: 'next.conflict',
  'in-progress': 'next.inProgress',
  'precondition-failed': 'next.reload',
  'edited-meanwhile': 'next.conflict',
  'rate-limited': 'next.wait',
};

/** Returns the message that suggests what the user can do about a problem. */
export const nextStep = ({ code, retryable }: Problem): MessageKey =>
  steps[code] ?? (retryable ? 'next.retry' : 'next.agentLog');
