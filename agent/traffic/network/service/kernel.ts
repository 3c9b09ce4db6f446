import { writeFile } from 'node:fs/promises';
import type { Log } from '../../../foundation/lib/log.ts';
import { iptablesRepairs } from '../core/iptables-rules.ts';
import type { KernelRules } from '../core/kernel-rules.ts';
import { bridgeChanges, hairpinCommand, type Interfaces, linkChanges } from '../core/link-changes.ts';
import { type NetworkState, VXLAN } from '../core/network-state.ts';
import { LAST_RULE, TABLE } from '../core/ruleset.ts';
import { VXLAN_TABLE, vxlanChanges } from '../core/vxlan-changes.ts';
import { run } from './run.ts';

// Each function reads what the kernel has and changes only what differs. Applying a new state and repairing damage are the same thing.

const runBatch = (commands: readonly string[]) => run('ip', ['-force', '-batch', '-'], `${commands.join('\n')}\n`);

export async function readInterfaces(): Promise<Interfaces> {
  const [links, routes] = await Promise.all([
    run('ip', ['-json', '-details', 'address']),
    run('ip', ['-json', '-Numeric', '-4', 'route']),
  ]);
  return { links: JSON.parse(links), routes: JSON.parse(routes || '[]') };
}

export async function syncLinks(state: NetworkState, interfaces: Interfaces, log: Log): Promise<void> {
  const change = async (commands: readonly string[]): Promise<void> => {
    if (commands.length === 0) return;
    await runBatch(commands);
    log.debug({ commands }, 'changed interfaces and routes');
  };
  // An interface may have vanished since it was listed, as it does whenever a container stops.
  await change(linkChanges(state, interfaces)).catch(async () => change(linkChanges(state, await readInterfaces())));
}

/** Sets up the VXLAN device. It is needed only for forwarded ports, so the caller goes on if it fails. */
export async function syncVxlan(state: NetworkState, { links }: Interfaces): Promise<void> {
  const list = async (...object: string[]) =>
    JSON.parse((await run('ip', ['-json', '-Numeric', '-4', ...object])) || '[]');
  // Listing a table fails until it has had a route.
  const [routes, rules] = await Promise.all([
    list('route', 'show', 'table', VXLAN_TABLE).catch(() => []),
    list('-details', 'rule'),
  ]);
  const commands = vxlanChanges(state, { links, routes, rules });
  if (commands.length > 0) await runBatch(commands);
  // A strict reverse path filter then looks the source up with the packet's mark.
  await writeFile(`/proc/sys/net/ipv4/conf/${VXLAN}/src_valid_mark`, '1');
}

/** Sets up the ports that the kernel has just announced, which needs no listing. If one is gone again, it checks the whole bridge. */
export async function setUpPorts(ports: readonly string[]): Promise<void> {
  if (ports.length > 0) await runBatch(ports.map(hairpinCommand)).catch(syncBridge);
}

export async function syncBridge(): Promise<void> {
  const commands = bridgeChanges(JSON.parse(await run('ip', ['-json', '-details', 'link'])));
  if (commands.length > 0) await runBatch(commands);
}

export async function loadTable({ script }: { readonly script: string }): Promise<void> {
  await run('nft', ['-f', '-'], script);
}

/** Only a missing object counts as empty. If every failure did, the table would be replaced over and over. */
export const listIfPresent = (...object: string[]): Promise<string> =>
  run('nft', ['list', ...object]).catch((error: unknown) =>
    /No such file|does not exist/.test(String(error)) ? '' : Promise.reject(error),
  );

/** A thorough check lists the whole table, which is slow in a large mesh. */
export async function syncTable(ruleset: KernelRules, log: Log, { isThorough = false } = {}): Promise<void> {
  const isComplete = isThorough
    ? ruleset.table.hasSizeOf(await listIfPresent('table', 'ip', TABLE))
    : (await listIfPresent('chain', 'ip', TABLE, 'forward')).includes(LAST_RULE);
  const stamp = await listIfPresent('set', 'ip', TABLE, 'stamp');
  const openPorts = ruleset.hasOpenPorts ? await listIfPresent('table', 'inet', TABLE) : undefined;
  if (isComplete && stamp.includes(ruleset.stamp) && openPorts?.includes('dport') !== false) return;
  log.info({}, 'restoring the nftables table');
  await loadTable(ruleset);
}

export async function syncIptables(log: Log): Promise<void> {
  const list = (table: string) => run('iptables', ['--wait', '--table', table, '--list-rules']);
  const [filter, raw] = await Promise.all([list('filter'), list('raw')]);
  const repairs = iptablesRepairs({ filter, raw });
  if (repairs === '') return;
  log.info({}, 'adding missing iptables rules');
  await run('iptables-restore', ['--wait', '--noflush'], repairs);
}

/** Checks whether iptables uses its legacy backend, whose changes the kernel does not announce. */
export const usesLegacyIptables = (): Promise<boolean> =>
  run('iptables', ['--version']).then(
    (version) => !version.includes('nf_tables'),
    () => false,
  );
