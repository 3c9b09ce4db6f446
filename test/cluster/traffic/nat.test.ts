/** @module-tag long */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import { containersOf, deployed, itemsOf } from '../../framework/deploys.ts';
import { pushBaseImage } from '../../framework/real-builds.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';
import { curl, firstContainer, onHost, runIn } from './fixtures.ts';

const PATIENCE_MS = 120_000;

// All hosts join through h1. h2 has one-to-one NAT, h3 a router that preserves ports, and h4 one that chooses random ports.
let cluster: RealCluster;

async function shoal(host: string, command: string, ...rest: string[]): Promise<string> {
  const { exitCode, out, err } = await runInCluster(cluster, host, ['shoal', ...command.split(' '), ...rest]);
  expect(exitCode, `${command}\n${out}${err}`).toBe(0);
  return out;
}
const hostsAt = (number: number) => itemsOf<Host>(cluster.host(number), '/v1/hosts');
const hostAt = async (number: number, name: string) => (await hostsAt(number)).find((host) => host.name === name);
const deaths = async (number: number) =>
  (await itemsOf<{ kind: string }>(cluster.host(number), '/v1/events?limit=500')).filter(
    ({ kind }) => kind === 'host.dead',
  );
/** Waits until a host can run a command in the container of `team/web`. */
const reachesWeb = (host: string) =>
  waitFor(
    `a shell from ${host}`,
    async () => (await shoal(host, 'exec team/web/0 -- echo hi')) === 'hi\n',
    PATIENCE_MS,
  );

beforeAll(async () => {
  const nat = { h2: 'one-to-one', h3: 'preserve', h4: 'random' };
  cluster = await RealCluster.up({ purpose: 'n', hosts: 4, nat });
  await cluster.host(1).api('PATCH', '/v1/stacks/team', { body: {} });
}, 600_000);

afterAll(() => cluster?.down());

describe('hosts behind NAT', { timeout: 300_000 }, () => {
  it('are detected with their public addresses, although all have the same private one', async () => {
    const wanted = cluster.hosts.map(({ name, ip }, index) => [name, index >= 2, ip]);
    const shown = async () => (await hostsAt(1)).map((h) => [h.name, h.isBehindNat === true, h.publicAddresses?.[0]]);
    await expect.poll(shown, { timeout: PATIENCE_MS, interval: 500 }).toEqual(wanted);
    expect(await shoal('h3', 'host ls')).toMatch(/^h4 .*behind NAT/m);
    expect((await hostAt(1, 'h2'))?.api).toBe(`${cluster.host(2).ip}:7443`);
    const { body } = await cluster.host(1).api<{ hosts: { selected: boolean }[] }>('GET', '/v1/ingress');
    expect(body.hosts.map(({ selected }) => selected)).toEqual([true, true, false, false]);
    const pathOf = async () => (await cluster.host(3).api<Host>('GET', '/v1/hosts/h3')).body.natPaths?.[0]?.kind;
    await waitFor('a path from h3 to h4', async () => (await pathOf()) === 'relayed', PATIENCE_MS);
  });

  it('run an image that the other has pushed, and serve its shells, logs, files and ports', async () => {
    await pushBaseImage(cluster.host(3), 'team/base');
    const command = ['sh', '-c', 'echo started; exec httpd -f -h /www'];
    const spec = { image: 'team/base:1', command, ...onHost('h4') };
    await deployed(cluster.host(3), 'team/web', { spec });
    for (const host of ['h1', 'h2', 'h3']) await reachesWeb(host);
    expect(await shoal('h3', 'logs team/web')).toContain('started');
    await cluster.host(3).exec('sh', '-c', 'echo copied >/tmp/note');
    await shoal('h3', 'container cp /tmp/note team/web:/www');
    const forward = spawnInCluster(
      cluster,
      'exec',
      'h3',
      '--',
      'shoal',
      'container',
      'port-forward',
      'team/web',
      '18080:80',
    );
    try {
      expect(await waitFor('the forward', () => curl(cluster.host(3), 'http://127.0.0.1:18080/note'))).toBe('copied\n');
    } finally {
      forward.kill();
    }
  });

  it("keep containers away from other agents' ports in the tunnel", async () => {
    const web = await firstContainer(cluster.host(4), 'team/web');
    const route = await cluster.host(3).exec('ip', '-4', 'route', 'get', web.address ?? '');
    const gateway = / src ([\d.]+)/.exec(route)?.[1];
    const connect = (address: string) => runIn(cluster, web, 'timeout', '3', 'nc', ...address.split(':'), '-e', 'true');
    await cluster.host(4).exec('socat', '-u', '/dev/null', `TCP:${gateway}:7421,connect-timeout=10`);
    expect((await connect('127.0.0.1:80')).exitCode).toBe(0);
    expect((await connect(`${gateway}:7421`)).exitCode).not.toBe(0);
  });

  it('move a volume in, between them and out, and keep its standby', async () => {
    await deployed(cluster.host(1), 'team/db', { spec: { volumes: [{ name: 'data', target: '/data' }] } });
    await shoal('h1', 'exec team/db/0 -- sh -c', 'echo rows >/data/file');
    const volume = async () => (await cluster.host(1).api<Volume>('GET', '/v1/stacks/team/volumes/data')).body;
    for (const host of ['h2', 'h3', 'h4'])
      if ((await volume()).hostName !== host) await shoal('h1', `volume move team/data --to ${host}`);
    expect(await containersOf(cluster.host(1), 'team/db')).toMatchObject([{ hostName: 'h4' }]);
    expect(await shoal('h3', 'exec team/db/0 -- cat /data/file')).toBe('rows\n');
    await shoal('h3', 'volume set team/data --standby 10s');
    await waitFor('a standby', async () => (await volume()).standby?.takenAt, PATIENCE_MS);
  });

  it('reconnect when a mapping expires or the public address changes, without being declared dead', async () => {
    const before = await deaths(1);
    await cluster.script('nat', 'h4', 'expire');
    await reachesWeb('h1');
    await cluster.script('nat', 'h4', 'random', '--address', '44');
    const isFollowed = async () => (await hostAt(1, 'h4'))?.publicAddresses?.[0]?.endsWith('.44');
    await waitFor('the new address', isFollowed, PATIENCE_MS);
    for (const host of ['h1', 'h3']) await reachesWeb(host);
    expect(await deaths(1)).toEqual(before);
  });

  it('return from a reboot while the member that they joined through is dead', async () => {
    await cluster.script('off', 'h1');
    await cluster.script('off', 'h4');
    await cluster.script('on', 'h4');
    for (const host of ['h2', 'h3']) await reachesWeb(host);
    expect(await hostAt(3, 'h4')).toMatchObject({ status: 'alive', isBehindNat: true });
  });
});
