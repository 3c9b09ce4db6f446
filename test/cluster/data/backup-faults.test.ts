/** @module-tag long */
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import type { OperationId } from '../../../protocol/ids.ts';
import { waitUntilAllAlive } from '../../../scripts/bench/lib/agent-process.ts';
import { BackupServers } from '../../framework/backup-servers.ts';
import { ended } from '../../framework/deploys.ts';
import { RealCluster } from '../../framework/real-cluster.ts';
import { waitFor } from '../../framework/wait.ts';
import { putVolumesOnXfs } from '../../framework/xfs-volumes.ts';
import { BackupSite } from './backup-site.ts';

const MiB = 1024 ** 2;
const FILE_BYTES = 4 * MiB;
const END_DEADLINE_MS = 240_000;
/** The machine of the SFTP server. */
const TARGET = 'registry';
/** Each app has a volume of its name on this host. h3 only keeps copies. Any of the three can be the steward. */
const HOSTS = { left: 'h1', right: 'h2' };
const APPS = Object.keys(HOSTS);

let cluster: RealCluster;
let servers: BackupServers;
let site: BackupSite;
/** The checksums that each backup must have, by its id. */
const expected = new Map<string, string[]>();
/** The backup that is restored. */
let first = '';

const inApps = (script: string) =>
  Promise.all(APPS.map((app) => site.run(`shoal exec shop/${app} -- sh -ec '${script}'`)));
const liveData = () => waitFor('the apps', () => inApps('sha256sum </data/file'), 120_000);
const changeData = () => inApps(`head -c ${FILE_BYTES} /dev/urandom | tee /data/file | sha256sum`);
const start = (command: string) => site.run(`shoal ${command} --detach --quiet`);
const endOf = (id: string) => ended(cluster.host(1), { id: id as OperationId }, END_DEADLINE_MS);
const limitTarget = (rate: string) => cluster.script('limit', TARGET, rate);

/** Slows the target down, so that an operation cannot end before its fault. The result waits until the data is on its way. */
async function slowDownTarget(): Promise<() => Promise<unknown>> {
  const traffic = async () =>
    Number(await servers.sh(`awk '/:/ { n += $2 + $10 } END { printf "%d", n }' /proc/net/dev`));
  await limitTarget('4mbit');
  const before = await traffic();
  return () => waitFor('the transfer', async () => (await traffic()) > before + FILE_BYTES / 4, 120_000);
}

/** Runs a command. A fault hits it while it transfers data to or from the target. */
async function runWith(command: string, fault?: () => Promise<unknown>) {
  const transferring = fault && (await slowDownTarget());
  const id = await start(command);
  await transferring?.();
  await fault?.();
  await limitTarget('none');
  return endOf(id);
}

/** Backs up new data, which must stay as it is. */
async function backUp(places: string, fault?: () => Promise<unknown>) {
  const data = await changeData();
  const operation = await runWith(`backup create shop ${places}`, fault);
  const id = operation.id.replace('op_', 'bk_');
  expected.set(id, data);
  expect(await liveData()).toEqual(data);
  const listed = (await site.backups('shop')).find((backup) => backup.id === id);
  expect(listed?.state === 'complete', operation.problem?.detail).toBe(operation.state === 'succeeded');
  return { ...operation, id };
}

/** Checks that a restore has replaced both volumes. If it has failed, it may also have replaced none. */
async function expectAllOrNothing({ state }: { readonly state: string }, before: string[]): Promise<void> {
  expect(await liveData()).toBeOneOf([expected.get(first), ...(state === 'succeeded' ? [] : [before])]);
  for (const { id, cause } of await site.backups('shop'))
    if (cause === 'restore' && !expected.has(id)) expected.set(id, before);
}

const restoreFrom = (place: string) => `restore shop --backup ${first} --from ${place} --yes`;

async function restore(fault: () => Promise<unknown>) {
  const before = await changeData();
  const operation = await runWith(restoreFrom('nas'), fault);
  await expectAllOrNothing(operation, before);
  return operation;
}

async function cutPower(host: string): Promise<void> {
  await cluster.script('off', host);
  await limitTarget('none');
  await cluster.script('on', host);
  await waitUntilAllAlive(cluster.hosts);
}

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'f', hosts: 3, network: false });
  await putVolumesOnXfs(cluster, cluster.host(3), 400 * MiB);
  await cluster.script('registry');
  servers = await BackupServers.start(await cluster.script('pid', TARGET), (await cluster.script('ip', TARGET)).trim());
  site = new BackupSite(cluster, servers);
  await site.addSftpTarget('nas');
  for (const [app, host] of Object.entries(HOSTS))
    await site.run(`shoal volume create shop/${app} --host ${host}
      shoal deploy shop/${app} --image shoal-test:1 -v ${app}:/data --stop-grace 1s`);
  await site.run('shoal backup schedule shop --off --keep-last 30 --yes');
  const { id, problem } = await backUp('--to mesh --to nas');
  expect(problem).toBeUndefined();
  first = id;
}, 600_000);
afterEach(() => limitTarget('none'));
afterAll(async () => {
  await servers?.[Symbol.asyncDispose]();
  await cluster?.down();
});

describe('backups and restores under faults', { timeout: 400_000 }, () => {
  // It comes before the power cuts, which leave locks for which a prune waits.
  it('finishes both with a slow target, while it is pruned', async () => {
    const prunes: Promise<unknown>[] = [];
    // A prune may be refused, or wait.
    const prune = async () => {
      const { exitCode, out } = await site.attempt('shoal backup target prune nas --detach --quiet');
      if (exitCode === 0) prunes.push(endOf(out.trim()));
    };
    const { id, problem } = await backUp('--to nas', prune);
    expect(problem).toBeUndefined();
    await Promise.all(prunes);
    const restored = await restore(async () => {
      await site.run(`shoal backup rm ${id} --yes`);
      expect((await site.attempt(`shoal backup rm ${first} --yes`)).exitCode).not.toBe(0);
      await prune();
    });
    expect(restored.problem).toBeUndefined();
    await Promise.all(prunes);
    await site.run('shoal backup target prune nas');
  });

  it('changes nothing if a disk fills up during a restore', async () => {
    const filler = join(cluster.diskOf(cluster.host(3)), 'docker/volumes/filler');
    const before = await changeData();
    const { state } = await runWith(`${restoreFrom('nas')} --host h3`, () =>
      site.attempt(`cat /dev/zero >${filler}`, 'h3'),
    );
    await site.run(`rm ${filler}`, 'h3');
    expect([state, await liveData()]).toEqual(['failed', before]);
  });

  it('reports a target that is full', async () => {
    await site.addSftpTarget('small', 'small/shoal');
    expect((await backUp('--to small')).problem?.detail).toMatch(/full|space/);
    await site.run('shoal backup target rm small --yes');
  });

  it('reports a target that goes down, and restores from the mesh meanwhile', async () => {
    const rule = 'tcp dport 2222 reject with tcp reset';
    await using _ = { [Symbol.asyncDispose]: async () => void (await servers.sh('nft delete table inet down')) };
    const { problem } = await backUp('--to nas', () =>
      servers.sh(`nft 'table inet down { chain input { type filter hook input priority 0; ${rule}; }; }'`),
    );
    expect(problem?.detail).toContain('nas');
    const before = await liveData();
    expect((await site.attempt(`shoal ${restoreFrom('nas')}`)).exitCode).not.toBe(0);
    expect(await liveData()).toEqual(before);
    await site.run(`shoal restore shop --backup ${first} --yes`);
    await expectAllOrNothing({ state: 'succeeded' }, before);
  });

  it.for(['h1', 'h2', 'h3'])('keeps the data if %s loses power during a backup', async (host) => {
    await backUp('--to mesh --to nas', () => cutPower(host));
  });

  it.for(['h1', 'h2', 'h3'])('restores all or nothing if %s loses power during the transfer', async (host) => {
    await restore(() => cutPower(host));
  });

  it('restores all or nothing if a host loses power while the apps are stopped', async () => {
    const before = await changeData();
    const filters = { label: ['shoal.app=right'] };
    const running = async () => (await cluster.host(2).docker.listContainers({ filters }))[0]?.Id;
    const old = await running();
    const id = await start(restoreFrom('mesh'));
    await waitFor('the app to stop', async () => (await running()) !== old);
    await cutPower('h2');
    await expectAllOrNothing(await endOf(id), before);
  });

  it('has damaged no finished backup, and takes a new one', async () => {
    expect((await backUp('--to mesh --to nas')).problem).toBeUndefined();
    const complete = (await site.backups('shop')).filter(({ state }) => state === 'complete');
    expect(complete.map(({ id }) => id)).toContain(first);
    for (const { id, places } of complete)
      for (const place of places) {
        const read = (app: string) =>
          site.run(`shoal backup get shop/${app} /file --backup ${id} --from ${place} -o - | sha256sum`);
        expect(await Promise.all(APPS.map(read)), `${id} in ${place}`).toEqual(expected.get(id));
      }
    await servers.sh('restic -r nas -p pass --no-lock --no-cache check --read-data');
  });

  it('leaves no helper container and no temporary copy', async () => {
    for (const host of cluster.hosts) {
      const names = () => host.exec('sh', '-c', 'docker ps -a --format {{.Names}}; docker volume ls -q');
      await expect.poll(names, { timeout: 120_000, interval: 1_000 }).not.toContain('shoal__');
    }
  });
});
