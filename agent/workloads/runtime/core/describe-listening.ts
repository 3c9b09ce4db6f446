import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { healthLimits, type ListeningPorts } from '../../../../protocol/schemas/traffic/route-health.ts';

/** Says where a container listens, for a user who expected it on `port`. */
export function describeListening(port: number, listening: ListeningPorts | undefined): Message {
  if (listening === undefined) return msg('health.listening-unknown');
  if (listening.isStarting) return msg('health.still-starting');
  const { ports, loopbackPorts } = listening;
  const shown = (all: readonly number[]) => ({ ports: all.slice(0, healthLimits.shownPorts).map(String) });
  if (loopbackPorts.includes(port)) return msg('health.listens-on-loopback', shown([port]));
  if (ports.length > 0) return msg('health.listens-on', shown(ports));
  return loopbackPorts.length > 0
    ? msg('health.listens-on-loopback', shown(loopbackPorts))
    : msg('health.listens-on-nothing');
}
