import type { Host } from '../schemas/foundation/host.ts';
import { isOlderVersion } from './is-older-version.ts';

/** Checks whether a host is a worker whose agent is older than that of every full member. */
export function isBehind({ worker, agentVersion }: Host, hosts: readonly Host[]): boolean {
  if (worker === undefined || agentVersion === '') return false;
  const members = hosts.filter((each) => each.worker === undefined && each.agentVersion !== '');
  return members.length > 0 && members.every((each) => isOlderVersion(agentVersion, each.agentVersion));
}
