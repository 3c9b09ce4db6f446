import { isOlderVersion } from './is-older-version.ts';
import type { Host } from './schemas/foundation/host.ts';

/** Returns why a host is unhealthy although its agent is alive, as English sentences that name it. */
export function hostProblems({ name, networkProblem, isCutOff, proxyProblem }: Host): string[] {
  const effect = isCutOff ? ', so it takes no new replicas' : '';
  return [
    ...(networkProblem ? [`the network of ${name} has a problem${effect}: ${networkProblem.detail}`] : []),
    ...(proxyProblem ? [`the proxy on ${name} is out of date: ${proxyProblem.detail}`] : []),
  ];
}

/** Checks whether a host is a worker whose agent is older than that of every full member. */
export function isBehind({ worker, agentVersion }: Host, hosts: readonly Host[]): boolean {
  if (worker === undefined || agentVersion === '') return false;
  const members = hosts.filter((each) => each.worker === undefined && each.agentVersion !== '');
  return members.length > 0 && members.every((each) => isOlderVersion(agentVersion, each.agentVersion));
}
