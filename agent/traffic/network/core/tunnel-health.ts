import { type Message, msg, toDetail } from '../../../../protocol/messages/message.ts';
import { NETWORK_DETAIL_MAX, type NetworkReport } from '../../../../protocol/schemas/traffic/network-health.ts';

/** A tunnel is down after this many failed probes in a row. That leaves time for WireGuard to repeat a handshake, which takes 5 s. */
export const DOWN_AFTER_PROBES = 3;
/** By then, a host that reaches no other has said so, and the others need not report it. */
const BLAMED_AFTER_PROBES = 6;
const NAMES_MAX = 3;

/** A host on the container network whose agent is alive. */
export interface ProbedPeer {
  readonly name: string;
  /** How many probes of it have failed in a row. */
  readonly failures: number;
  /** It joined the container network after this host. */
  readonly isYounger: boolean;
  readonly report: NetworkReport | undefined;
}

export interface NetworkFacts {
  readonly host: string;
  /** The UDP port of this host's tunnel. */
  readonly port: number;
  /** Why this host's network service cannot apply its state. */
  readonly fault: Message | undefined;
  /** Why one of that service's side tasks fails. */
  readonly warning: Message | undefined;
  readonly peers: readonly ProbedPeer[];
}

/**
 * Returns what a host publishes about its network, or undefined if it is healthy. A tunnel has two ends, so a host is not blamed for a
 * peer that knows its own fault. If no host reaches any other, the oldest keeps taking replicas: adding a second host behind a closed port
 * must not stop all deploys.
 */
export function networkReport({ host, port, fault, warning, peers }: NetworkFacts): NetworkReport | undefined {
  const reportOf = (message: Message) => ({ problem: toDetail(message, NETWORK_DETAIL_MAX) });
  if (fault !== undefined) {
    const isCutOff = peers.length > 0 && peers.every(({ failures }) => failures > 0);
    return { ...reportOf(fault), hasOwnFault: true, ...(isCutOff && { reachesNoHost: true, isCutOff }) };
  }
  const sound = peers.filter(({ report, failures }) => !report?.hasOwnFault || failures === 0);
  if (sound.length > 0 && sound.every(({ failures }) => failures >= DOWN_AFTER_PROBES)) {
    const isCutOff = !sound.every(({ isYounger, report }) => isYounger && report?.reachesNoHost);
    return { ...reportOf(msg('network.reaches-no-host', { host, port })), reachesNoHost: true, isCutOff };
  }
  const names = sound
    .flatMap(({ name, failures, report }) => (failures >= BLAMED_AFTER_PROBES && !report?.reachesNoHost ? name : []))
    .sort();
  if (names.length === 0) return warning && reportOf(warning);
  const hosts = names.slice(0, NAMES_MAX).join(', ') + (names.length > NAMES_MAX ? ', ...' : '');
  return reportOf(msg('network.reaches-not-all', { host, hosts, port }));
}
