import { readFile } from 'node:fs/promises';
import { isAddress } from './core/literals.ts';

/** With systemd-resolved, the first file lists only a loopback address. */
const HOST_FILES = ['/etc/resolv.conf', '/run/systemd/resolve/resolv.conf'];
const RESOLVERS_MAX = 16;

/** Lists the IPv4 DNS servers of this host, and those of further resolv.conf files. Loopback addresses are left out. */
export async function readHostResolvers(...morePaths: readonly string[]): Promise<string[]> {
  const texts = await Promise.all([...HOST_FILES, ...morePaths].map((path) => readFile(path, 'utf8').catch(() => '')));
  const listed = [...texts.join('\n').matchAll(/^nameserver[ \t]+([^\s#;]+)/gm)].map(([, server = '']) => server);
  return [...new Set(listed)]
    .filter((server) => isAddress(server) && !server.startsWith('127.'))
    .slice(0, RESOLVERS_MAX)
    .sort();
}
