import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { encodeJoinToken, type JoinToken, parseJoinToken } from '../../../protocol/foundation/token.ts';
import type { RealCluster } from '../../framework/real-cluster.ts';
import { RealHost } from '../../framework/real-host.ts';
import { request } from './fleet.ts';

/** A join token as the API returns it. */
export interface CreatedToken {
  readonly id: string;
  readonly token: string;
  readonly expiresAt: string;
}

export const createToken = (member: RealHost, maxUses = 1, expiresInMs = 600_000): Promise<CreatedToken> =>
  request(member, 'POST', '/v1/tokens', 201, { maxUses, expiresInMs });

/** Re-encodes a token with some fields replaced, to forge it or to point it at another address. */
export const altered = (token: string, change: (token: JoinToken) => Partial<JoinToken>): string => {
  const parsed = parseJoinToken(token);
  return encodeJoinToken({ ...parsed, ...change(parsed) });
};

/** Restricts a token to the address of one member. */
export const through = (token: string, member: RealHost): string =>
  altered(token, ({ addresses }) => ({ addresses: addresses.filter((address) => address.includes(`/${member.ip}/`)) }));

/** Adds hosts that have a Docker engine but no agent to the cluster. */
export async function bareHosts(cluster: RealCluster, count: number): Promise<readonly RealHost[]> {
  const total = cluster.hosts.length + count;
  await cluster.script('up', String(total), '--no-agent');
  const names = Array.from({ length: count }, (_, index) => `h${cluster.hosts.length + index + 1}`);
  return Promise.all(names.map((name) => RealHost.of(name, (args) => cluster.script(...args))));
}

export type JoinOutcome = { readonly isIn: true } | { readonly isIn: false; readonly why: string };

/** Runs `shoal agent join` in a host. By default it uses the data directory that the host's agent will use. */
export async function joinWith(
  cluster: RealCluster,
  host: RealHost,
  token: string,
  dataDir = cluster.dataDirOf(host),
): Promise<JoinOutcome> {
  const folder = await mkdtemp(join(tmpdir(), 'shoal-token-'));
  const file = join(folder, 'token');
  await writeFile(file, token, { mode: 0o600 });
  const options = ['--data-dir', dataDir, '--name', host.name, '--advertise', host.ip, '--token-file', file];
  try {
    await host.exec('shoal', 'agent', 'join', ...options);
    return { isIn: true };
  } catch (error) {
    return { isIn: false, why: error instanceof Error && 'stderr' in error ? String(error.stderr) : String(error) };
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** Starts the services and the agent of a host that has joined. The marker file makes `scripts/cluster` treat the host as a member. */
export async function startJoined(cluster: RealCluster, host: RealHost): Promise<void> {
  await writeFile(join(cluster.diskOf(host), 'member'), '');
  await cluster.script('on', host.name);
}
