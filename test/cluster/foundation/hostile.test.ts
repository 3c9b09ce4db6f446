/** @module-tag long */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { HostId, MeshId } from '../../../protocol/ids.ts';
import { deployed } from '../../framework/deploys.ts';
import { RealCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { waitFor } from '../../framework/wait.ts';
import type { BadMessage } from './bad-messages.ts';
import { allSee, makeStack, metric, request, statuses, waitForConvergence, waitForReplicas } from './fleet.ts';
import type { Attack, AttackResult } from './intruder.ts';
import { bareHosts } from './joiner.ts';

const script = join(import.meta.dirname, 'intruder.ts');

let cluster: RealCluster;
let nonMember: RealHost;
let target: RealHost;
let agent: Pick<Attack, 'ip' | 'hostId' | 'meshId'>;

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'x', hosts: 3 });
  const [bare] = await bareHosts(cluster, 1);
  if (bare === undefined) throw new Error('the non-member host is missing');
  nonMember = bare;
  target = cluster.host(1);
  const mesh = await request<{ hostId: HostId; meshId: MeshId }>(target, 'GET', '/v1', 200);
  agent = { ip: target.ip, hostId: mesh.hostId, meshId: mesh.meshId };
  await makeStack(target);
});
afterAll(async () => {
  nonMember?.close();
  await cluster?.down();
});

const commandFor = (attack: Omit<Attack, keyof typeof agent>) => [
  process.execPath,
  script,
  JSON.stringify({ ...agent, ...attack }),
];

/** Runs an attack from a host and waits until the agent has reacted. */
const runAttack = async (from: RealHost, attack: Omit<Attack, keyof typeof agent>): Promise<AttackResult> =>
  JSON.parse(await from.exec(...commandFor(attack)));

/** Checks that a deploy through the attacked agent still works and that all hosts are alive. */
async function stillWorks(app: string): Promise<void> {
  await deployed(target, `team/${app}`, { replicas: 3 });
  await waitForReplicas(cluster.hosts, app, 3);
  for (const host of cluster.hosts) expect(await statuses(host)).toEqual({ h1: 'alive', h2: 'alive', h3: 'alive' });
}

describe('a non-member', () => {
  it('is disconnected when it sends garbage or incomplete handshakes', async () => {
    expect(await runAttack(nonMember, { mode: 'raw' })).toMatchObject({ ended: 9, didReply: false });
    await stillWorks('raw');
  });

  it('is rejected even with a valid libp2p identity and handshake', async () => {
    const before = await metric(target, 'shoal_transport_rejected_peers_total');
    expect(await runAttack(nonMember, { mode: 'non-member' })).toMatchObject({ didReply: false });
    expect(await metric(target, 'shoal_transport_rejected_peers_total')).toBe(before + 1);
    await stillWorks('refused');
  });

  it('cannot block members by flooding an agent with connections', async () => {
    const flood = spawnInCluster(cluster, 'exec', nonMember.name, '--', ...commandFor({ mode: 'flood' }));
    const over = new Promise((resolve) => flood.once('close', resolve));
    const connections = async () => {
      const filter = ['--tcp', '--no-header', '--numeric', 'dst', nonMember.ip];
      return (await target.exec('ss', ...filter)).split('\n').length - 1;
    };
    try {
      await waitFor('many connections', async () => (await connections()) > 100);
      await stillWorks('flooded');
      await cluster.script('kill', 'h2', 'agent');
      await cluster.script('start', 'h2', 'agent');
      await allSee(cluster.hosts, 'h2', 'alive');
      expect(await connections()).toBeGreaterThan(100);
    } finally {
      flood.stdin.end();
      await over;
    }
    await waitFor('the connections to end', async () => (await connections()) === 0);
  });
});

/** For each invalid message: the metric that counts it, and whether the agent closes the connection. */
const badMessages: readonly (readonly [badMessage: BadMessage, metric: string, isCutOff: boolean])[] = [
  ['another-hosts-record', 'shoal_mesh_quarantined_records_total', false],
  ['forged-signature', 'shoal_mesh_forged_records_total', false],
  ['record-from-the-future', 'shoal_mesh_quarantined_records_total', false],
  ['undecodable-record', 'shoal_mesh_quarantined_records_total', false],
  ['misshapen-record', 'shoal_catalog_unreadable_total', false],
  ['random-frame', 'shoal_transport_rejected_frames_total', true],
  ['oversized-frame', 'shoal_transport_rejected_frames_total', true],
];

describe('a malicious member', () => {
  it.each(badMessages)('that sends %s is counted in %s', async (badMessage, counter, isCutOff) => {
    const attacker = cluster.host(3);
    const before = await metric(target, counter);
    const keyPath = join(cluster.dataDirOf(attacker), 'identity.key');
    await cluster.script('kill', attacker.name, 'agent').catch(() => undefined);
    expect(await runAttack(attacker, { mode: 'member', keyPath, badMessage })).toMatchObject({ didReply: !isCutOff });
    await waitFor('the message to be counted', async () => (await metric(target, counter)) > before);
    const host = await request<{ name: string; capacity: { memoryBytes: number } }>(target, 'GET', '/v1/hosts/h1', 200);
    expect(host.capacity.memoryBytes).toBeGreaterThan(0);
  });

  it('has no lasting effect: its agent rejoins and all hosts agree', async () => {
    await cluster.script('start', 'h3', 'agent');
    await allSee(cluster.hosts, 'h3', 'alive');
    await stillWorks('after-attacks');
    await waitForConvergence(cluster.hosts);
    expect((await target.api('GET', '/v1/stacks/team/apps/forged')).status).toBe(404);
  });
});
