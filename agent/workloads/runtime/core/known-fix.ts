import { findMessage } from '../../../../protocol/messages/find-message.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';

/** A shell exits with these if it cannot execute or find a program (POSIX, "Exit Status for Commands"). */
const NOT_RUN_CODES: readonly unknown[] = [126, 127];
/** What Docker reports if a check without a shell names a program that the image lacks. */
const NOT_FOUND = /executable file not found|exec failed.*no such file/;

/**
 * Returns what to correct, if a message gives a reason why a container can never become ready: it listens on other ports, or its
 * health check cannot run. Waiting or trying again does not help then. Commands and problems give this same advice.
 */
export function knownFixOf(message: Message | undefined): Message | undefined {
  const { code, output } = findMessage(message, 'runtime.check-output')?.params ?? {};
  if (NOT_RUN_CODES.includes(code) || NOT_FOUND.test(String(output))) return msg('problems.fix-check-command');
  const { ports } = findMessage(message, 'health.listens-on')?.params ?? {};
  if (ports === undefined) return undefined;
  return findMessage(message, 'health.check-port-closed', 'health.check-refused')
    ? msg('problems.use-check-port', { ports })
    : msg('problems.use-port', { ports });
}
