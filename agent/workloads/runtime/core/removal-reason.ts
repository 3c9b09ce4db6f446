import { type Message, msg, verbatim } from '../../../../protocol/messages/message.ts';

const reasons: ReadonlyMap<string, Message> = new Map([
  ['on request', msg('runtime.removal-request')],
  ['surplus', msg('runtime.removal-surplus')],
  ['duplicate', msg('runtime.removal-duplicate')],
  ['undeployed', msg('runtime.removal-undeployed')],
  ['failed', msg('runtime.removal-failed')],
  ['old-version', msg('runtime.removal-old-version')],
  ['moved', msg('runtime.removal-moved')],
  ['displaced', msg('priorities.removal')],
  ['stop-first', msg('runtime.removal-stop-first')],
  ['job finished', msg('runtime.removal-job-finished')],
  ['run expired', msg('runtime.removal-run-expired')],
  ['volume replaced', msg('volumes.removal-replaced')],
  ['drained', msg('runtime.removal-drained')],
  ['drain deadline', msg('runtime.removal-drain-deadline')],
  ['address conflict', msg('runtime.removal-address-conflict')],
  ['disconnected', msg('runtime.removal-disconnected')],
  ['subnet changed', msg('runtime.removal-subnet-changed')],
  ['the host was evicted from the mesh', msg('runtime.removal-evicted')],
]);

/** Returns the message for the `why` of a remove request. A value that this version does not know is shown as it is. */
export const removalReason = (why: string): Message => reasons.get(why) ?? verbatim(why);
