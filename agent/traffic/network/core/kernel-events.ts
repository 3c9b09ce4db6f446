import { BUILDS_TABLE } from './build-rules.ts';
import { PUNCH_TABLE } from './nat-rules.ts';
import { BRIDGE } from './network-state.ts';
import { TABLE } from './ruleset.ts';

/** What a change in the kernel may have damaged. */
export type AffectedPart = 'bridge' | 'table' | 'ports' | 'all';

/** The name that Docker gives to both ends of a container's link. */
export const CONTAINER_LINK = /^veth[0-9a-f]{7}$/;

/** Parses a line of `nft monitor` about a chain that ordinary updates refill or delete. */
export function updatedChainOf(line: string): { readonly name: string; readonly isDeletion: boolean } | undefined {
  const [, verb, table, name] =
    /^(\w+) rule ip (\S+) ((?:apps_|ports_|floating_ports_|containers_|egress)\S*)/.exec(line) ?? [];
  return table === TABLE && name !== undefined ? { name, isDeletion: verb === 'delete' } : undefined;
}

/** Returns the name of the container's link that a line of `ip monitor` is about, if any. */
export function containerLinkOf(line: string): string | undefined {
  const name = /^\d+: ([^\s@:]+)/.exec(line)?.[1];
  return name !== undefined && CONTAINER_LINK.test(name) ? name : undefined;
}

/**
 * Returns what to check after a line of `ip -oneline -details monitor` or `nft monitor`, or undefined if nothing. Every container start and stop
 * prints many lines, and a full check runs six programs.
 */
export function affectedPart(line: string): AffectedPart | undefined {
  // The agent reloads these tables for as long as it needs them.
  if (line.includes(` ${BUILDS_TABLE} `) || line.includes(` ${PUNCH_TABLE}`)) return undefined;
  // Docker adds this rule when it starts.
  if (line.startsWith('add rule ip nat PREROUTING ')) return 'all';
  if (line.includes(` rule ip ${TABLE} `)) return updatedChainOf(line) ? undefined : 'table';
  if (/^(add|insert|replace|create) rule |^# new generation/.test(line)) return undefined;
  const [, family, table] = /^delete rule (\S+) (\S+)/.exec(line) ?? [];
  if (table === TABLE) return family === 'inet' ? 'table' : 'ports';
  const [, deleted, name = '', flags = ''] = /^(Deleted )?\d+: ([^\s@:]+)\S*: <(.*?)>/.exec(line) ?? [];
  const isUp = deleted === undefined && flags.split(',').includes('UP');
  if (CONTAINER_LINK.test(name))
    return isUp && line.includes(` master ${BRIDGE} `) && line.includes(' hairpin off') ? 'bridge' : undefined;
  // Docker's other bridges gain and lose their carrier with their containers. A new one also announces its address.
  if (/^(docker0|br-[0-9a-f]{12})$/.test(name)) return undefined;
  if (name !== BRIDGE || !isUp) return 'all';
  return line.includes(' nf_call_iptables 1 nf_call_ip6tables 1') ? undefined : 'bridge';
}
