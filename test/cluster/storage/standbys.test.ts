import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Volume } from '../../../protocol/schemas/storage/volume.ts';
import { PostgresWriter, queryPostgres } from '../../framework/postgres-writer.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import type { RealHost } from '../../framework/real-host.ts';
import { SmtpServer } from '../../framework/smtp-server.ts';
import { waitFor } from '../../framework/wait.ts';

const VOLUME = 'shop/db-data-1';
const WAIT_MS = 150_000;

/** These commands bypass the agent, and Docker refuses them while an update pauses the container. */
const betweenPauses = (work: () => Promise<unknown>) => waitFor('the commands', () => work().then(() => true), WAIT_MS);

describe('a standby of PostgreSQL under inserts', { tags: 'long', timeout: 480_000 }, () => {
  let cluster: RealCluster;
  const on = (...hosts: readonly RealHost[]) => ({ hosts, app: 'shop/db' });
  async function shoal(host: RealHost, command: string): Promise<string> {
    const { exitCode, out, err } = await runInCluster(cluster, host.name, ['shoal', ...command.split(' ')]);
    expect(exitCode, `${command}\n${out}${err}`).toBe(0);
    return out + err;
  }
  const volumeOn = async (host: RealHost) => (await host.api<Volume>('GET', '/v1/stacks/shop/volumes/db-data-1')).body;
  const containersOn = (host: RealHost, all = false) =>
    host.docker.listContainers({ all, filters: { label: ['shoal.app=db'] } });

  /** Waits for an update that began after this call, and returns the roles of the hosts. */
  async function nextUpdate(via: RealHost) {
    const sinceMs = Date.now();
    const { hostName, standby } = await waitFor(
      'an update',
      async () => {
        const volume = await volumeOn(via);
        if (Date.parse(volume.standby?.takenAt ?? '') > sinceMs) return volume;
        throw new Error(JSON.stringify(volume.standby));
      },
      WAIT_MS,
    );
    const rankOf = ({ name }: RealHost) => [hostName, standby?.hostName].reverse().indexOf(name);
    const [source = via, target = via, third = via] = cluster.hosts.toSorted((a, b) => rankOf(b) - rankOf(a));
    return { source, target, third, sinceMs };
  }

  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'y', hosts: 3 });
    await cluster.script('registry');
    await cluster.script('registry', 'push', 'postgres:15');
    await shoal(cluster.host(1), 'image upstream set docker.io --url http://registry.test:5000');
    await shoal(cluster.host(1), 'db create shop/db --engine postgres --image postgres:15 --standby 10s');
    await cluster.script('registry', 'off');
  }, 480_000);

  afterAll(() => cluster?.down());

  it('survives a power cut during an update, and the host that returns keeps its old copy unused', async () => {
    await using writer = await PostgresWriter.start(on(...cluster.hosts));
    await nextUpdate(cluster.host(1));
    const { source, target, third, sinceMs } = await nextUpdate(cluster.host(1));
    expect(await shoal(third, `volume show ${VOLUME}`)).toMatch(/standby last pause:? +\d/i);
    await waitFor('a pause', async () => (await containersOn(source)).some(({ State }) => State === 'paused'), WAIT_MS);
    await cluster.script('off', source.name);
    await writer.stop();
    for (const host of [target, third])
      await waitFor('the loss', async () => (await volumeOn(host)).status === 'unreachable', WAIT_MS);
    await waitFor(
      'the advice',
      async () => (await shoal(third, 'status')).includes(`shoal volume failover ${VOLUME}`),
      WAIT_MS,
    );
    expect(await shoal(third, `volume failover ${VOLUME} --yes`)).toContain('They lose the writes after');
    await betweenPauses(() => writer.verify(on(target), sinceMs));

    const bootedS = Math.floor(Date.now() / 1_000);
    await cluster.script('on', source.name);
    await waitFor(
      'the old container to be removed',
      async () => (await containersOn(source, true)).length === 0,
      WAIT_MS,
    );
    const starts = [
      '--filter',
      'label=shoal.app=db',
      '--filter',
      'event=start',
      '--since',
      `${bootedS}`,
      '--until',
      '0s',
    ];
    expect(await source.exec('docker', 'events', ...starts)).toBe('');
    expect((await volumeOn(third)).oldCopies).toMatchObject([{ hostName: source.name }]);
    await shoal(third, `volume rm ${VOLUME} --old-copy --yes`);
  });

  it('fails over automatically in a partition, after the old writer has stopped', async () => {
    await shoal(cluster.host(1), `volume set ${VOLUME} --auto-failover --failover-delay 30s`);
    await betweenPauses(() => queryPostgres(on(...cluster.hosts), 'DROP TABLE IF EXISTS written'));
    await using writer = await PostgresWriter.start(on(...cluster.hosts));
    await nextUpdate(cluster.host(1));
    const { source, target, third, sinceMs } = await nextUpdate(cluster.host(1));
    await cluster.script('cut', source.name);
    await waitFor('the new writer', async () => (await containersOn(target)).length > 0, WAIT_MS);
    expect(await containersOn(source)).toEqual([]);
    await writer.stop();
    await betweenPauses(() => writer.verify(on(target), sinceMs));
    await cluster.script('heal');
    await waitFor(
      'the old container to be removed',
      async () => (await containersOn(source, true)).length === 0,
      WAIT_MS,
    );
    expect(await shoal(third, 'event ls')).toContain('automatically. Up to');
    expect((await nextUpdate(third)).source).toBe(target);
    // The second history is a problem, which the next test would get an e-mail about.
    await shoal(third, `volume rm ${VOLUME} --old-copy --yes`);
  });

  it('sends one e-mail about a power cut with an automatic failover, and one when the host is back', async () => {
    await shoal(cluster.host(1), `volume set ${VOLUME} --auto-failover --failover-delay 30s`);
    await nextUpdate(cluster.host(1));
    const { source, target, third } = await nextUpdate(cluster.host(1));
    const pid = await cluster.script('pid', third.name);
    await using smtp = await SmtpServer.start({ pid, ip: third.ip, security: 'none', hasLogin: false });
    await shoal(
      third,
      `setting set smtp --host ${third.ip} --port ${smtp.settings.port} --security none --from a@example.com`,
    );
    await shoal(third, 'notify set mail --to ops@example.com');
    await shoal(third, 'notify silence add --kind disk.full --for 1h --reason shared-disk');
    // The hosts share the disk and the memory of this machine, which may cause alerts of their own.
    const mails = () => smtp.mails.filter(({ text }) => !/\b(disk\.|host\.memory)/.test(text));
    await cluster.script('off', source.name);
    const { subject, text } = await waitFor('the e-mail', () => mails()[0], 2 * WAIT_MS);
    expect(subject).toContain(`Host ${source.name} was lost: volumes failed over, all apps are running`);
    expect(text).toMatch(/Up to \d+s of writes/);
    expect(text).toContain(`Shoal replaced 1 replica of shop/db, on ${target.name}`);
    await cluster.script('on', source.name);
    await waitFor('the e-mail', () => mails().find(({ subject }) => subject.includes(' is back')), 2 * WAIT_MS);
    // The writes since the last update are a second history on that host, which is a problem of its own.
    const later = mails()
      .slice(1)
      .filter(({ subject }) => !subject.includes('has two histories'));
    expect(later).toMatchObject([{ subject: expect.stringContaining(`host ${source.name} is back`) }]);
  });
});
