import { existsSync } from 'node:fs';
import { readIfPresent } from '../../../foundation/lib/local-files.ts';
import { INPUT_RULE } from '../core/iptables-rules.ts';
import { type HostFirewall, LOCAL_IPV6 } from '../core/open-ports.ts';
import { run } from './run.ts';

/** Returns this host's kind of firewall. An installed firewalld counts while it is stopped, so that it can be started at any time. */
export function hostFirewall(): HostFirewall {
  if (process.env.SHOAL_FIREWALL === 'off') return 'off';
  return existsSync('/etc/firewalld/firewalld.conf') ? 'firewalld' : 'iptables';
}

/** Adds what the chains of core/open-ports.ts need for IPv6 clients. */
export async function syncIpv6Firewall(): Promise<void> {
  const firewall = hostFirewall();
  const hasIpv6 = (await readIfPresent('/proc/net/if_inet6'))?.includes(' lo\n');
  if (firewall === 'off' || !hasIpv6) return;
  // Unlike an address, a local route is never chosen as the source of outgoing connections.
  if (firewall === 'firewalld') await run('ip', ['-6', 'route', 'replace', 'local', LOCAL_IPV6, 'dev', 'lo']);
  const rules = await run('ip6tables', ['--wait', '--list-rules', 'INPUT']);
  if (!rules.includes(`-A ${INPUT_RULE}\n`)) await run('ip6tables', ['--wait', '--insert', ...INPUT_RULE.split(' ')]);
}
