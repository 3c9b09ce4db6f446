/** @module-tag long */
import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { x509Signer } from '../../../agent/traffic/certificates/x509-signer.ts';
import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import { moveClocks } from '../../framework/moved-clock.ts';
import { RealCluster, runInCluster } from '../../framework/real-cluster.ts';
import { SmtpServer } from '../../framework/smtp-server.ts';
import { waitFor } from '../../framework/wait.ts';

const DAY_MS = 86_400_000;
const KINDS = ['certificate.expiring', 'job.missed', 'token.expiring'];

// libfaketime moves the time of the agents and the CLI. Docker, nginx and the SMTP server keep the real time.
it('warns once about what expires, keeps the bin, and renews the CA, on hosts that are off across those dates', async () => {
  await using cleanup = new AsyncDisposableStack();
  const cluster = cleanup.adopt(await RealCluster.up({ purpose: 'x', hosts: 2 }), (each) => each.down());
  const h1 = cluster.host(1);
  const server = { pid: await cluster.script('pid', 'h1'), ip: h1.ip, security: 'none', hasLogin: false } as const;
  const smtp = cleanup.use(await SmtpServer.start(server));
  const folder = cleanup.use(await mkdtempDisposable(join(cluster.diskOf(h1), 'expiry-'))).path;
  cleanup.defer(() => void vi.unstubAllEnvs());

  async function sh(line: string, isSuccess = true): Promise<string> {
    const script = `cd ${folder} && export XDG_CONFIG_HOME=${folder}/config && ${line}`;
    const { exitCode, out, err } = await runInCluster(cluster, 'h1', ['sh', '-c', script]);
    expect(exitCode === 0, `${line}\n${out}${err}`).toBe(isSuccess);
    return out + err;
  }
  async function restartOnDay(day: number): Promise<void> {
    for (const host of cluster.hosts) await host.stop('agent', 'KILL');
    await moveClocks(folder, day);
    await Promise.all(cluster.hosts.map((host) => host.start('agent')));
  }
  const problems = async () => (await h1.api<{ items: HealthProblem[] }>('GET', '/v1/problems')).body.items;
  const listed = (kinds: readonly string[]) =>
    waitFor(
      `the problems [${kinds}]`,
      async () => `${(await problems()).map(({ kind }) => kind).sort()}` === `${kinds}`,
      120_000,
    );
  const mailed = (isResolved: boolean) =>
    KINDS.flatMap((kind) =>
      smtp.mails
        .filter(({ subject, text }) => text.includes(kind) && subject.includes('Resolved') === isResolved)
        .map(() => kind),
    );
  const asRobot = `env -u SHOAL_API -u SHOAL_TOKEN_FILE shoal login ${h1.ip} --token-stdin`;

  const validity = { notBeforeMs: Date.now() - DAY_MS, notAfterMs: Date.now() + 30 * DAY_MS };
  const issued = await x509Signer.issue(await x509Signer.createAuthority('Outside', validity), 'shop.test', validity);
  await writeFile(join(folder, 'cert.pem'), issued.certPem);
  await writeFile(join(folder, 'key.pem'), issued.keyPem);
  // The next tick is far from the time of day at which the hosts start.
  const schedule = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
  for (const line of [
    `setting set smtp --host ${h1.ip} --port ${smtp.settings.port} --security none --from shoal@example.com`,
    'notify set mail --to ann@example.com',
    'deploy shop/web --image shoal-test:1',
    'route add shop/web shop.test:80',
    'cert set shop --cert-file cert.pem --key-file key.pem',
    `deploy shop/report --image shoal-test:1 --schedule '${schedule}' -- true`,
    'deploy old/web --image shoal-test:1',
    'stack rm old --volumes --yes',
    'token create ci --mesh-role guest --expires 30d --out ci.token',
    'token create monitor --mesh-role guest --out monitor.token',
  ])
    await sh(`shoal ${line}`);
  await sh('shoal --token-file ci.token host ls');
  const fingerprint = (await sh('shoal cert ca --fingerprint')).trim();
  await sh(`${asRobot} --ca-fingerprint ${fingerprint} < monitor.token`);
  await listed([]);

  await restartOnDay(20);
  await listed(KINDS);
  await waitFor('three warnings', () => mailed(false).length >= 3, 180_000);

  await restartOnDay(130);
  await listed(KINDS);
  const status = await sh('shoal doctor', false);
  expect(status).toMatch(/Certificate shop expired at[\s\S]*shoal cert set shop/);
  expect(status).toMatch(/Token ci of the mesh expired at[\s\S]*shoal token rm/);
  expect(await sh('shoal --token-file ci.token host ls', false)).toContain('This token expired at');
  expect(await sh('shoal token ls')).toMatch(/expired +robot/);
  await sh('shoal stack undelete old');

  await sh('shoal cert rm shop --yes && shoal token create ci --mesh-role guest && shoal run shop/report');
  await listed([]);
  await waitFor('the three ends', () => mailed(true).length >= 3, 300_000);
  expect([mailed(false), mailed(true)]).toEqual([KINDS, KINDS]);

  await restartOnDay(85 * 365);
  await waitFor('the renewal', async () => (await sh('shoal cert ca --fingerprint')).trim() !== fingerprint);
  expect(await sh('env -u SHOAL_API -u SHOAL_TOKEN_FILE shoal host ls')).toContain('h2');
  await sh(`${asRobot} < monitor.token`);
}, 900_000);
