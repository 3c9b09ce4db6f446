// Explains a failed health check by the ports on which its container listens. That applies only to a container that has never been
// ready, and that listens on a port which others can reach: databases run a temporary server on loopback while they import data.

import { formatMessage, type Message, msg } from '../../../../protocol/messages/message.ts';
import type { ListeningPorts } from '../../../../protocol/schemas/traffic/route-health.ts';
import type { HealthSpec } from '../../../../protocol/schemas/workloads/version.ts';
import type { ManagedContainer } from './container.ts';
import { describeListening } from './describe-listening.ts';

const OWN_HOST = /\b(?:localhost|127\.0\.0\.1|0\.0\.0\.0)\b/;
/** Matches `localhost:81`, `localhost 81` and `localhost port 81`. */
const OWN_PORT = new RegExp(`${OWN_HOST.source}(?::| port | )(\\d{1,5})\\b`);
const OWN_URL_WITHOUT_PORT = new RegExp(`http(s?)://${OWN_HOST.source}(?![:.-])`);

/** Checks whether the result of a check says that nothing accepted its connection. */
export const isRefused = (result: Message): boolean =>
  /refused|(?:failed to|could not|couldn't|can't) connect/i.test(formatMessage(result));

/** Returns the container's own port to which a check connects, if its settings or its output show that. */
function checkedPortOf({ tcp, http, command = [] }: HealthSpec, output: string): number | undefined {
  const declared = (tcp ?? http)?.port;
  if (declared !== undefined) return declared;
  const text = `${output}\n${command.join(' ')}`;
  const port = OWN_PORT.exec(text)?.[1];
  if (port !== undefined) return Number(port);
  const url = OWN_URL_WITHOUT_PORT.exec(text);
  if (url === null) return undefined;
  return url[1] === 's' ? 443 : 80;
}

/** Adds the ports on which a container listens to the result of a check that has tried another one. */
export function explainCheck(
  { identity, hasBeenReady }: Pick<ManagedContainer, 'identity' | 'hasBeenReady'>,
  result: Message,
  found: ListeningPorts | undefined,
): Message {
  if (hasBeenReady || found === undefined || found.ports.length === 0) return result;
  const output = formatMessage(result);
  const port = checkedPortOf(identity.spec.health ?? {}, output);
  if (port === undefined) {
    const listening = describeListening(0, found);
    return isRefused(result) && OWN_HOST.test(output) ? msg('health.check-refused', { result, listening }) : result;
  }
  if (found.ports.includes(port) || found.loopbackPorts.includes(port)) return result;
  return msg('health.check-port-closed', { result, port: String(port), listening: describeListening(port, found) });
}
