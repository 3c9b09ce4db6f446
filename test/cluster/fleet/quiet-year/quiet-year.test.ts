/** @module-tag long */
import { afterAll, beforeAll, beforeEach, describe, expect, it } from 'vitest';
import type { Backup } from '../../../../protocol/schemas/data/backups/backup.ts';
import type { HealthProblem } from '../../../../protocol/schemas/health/health-problem.ts';
import type { Volume } from '../../../../protocol/schemas/storage/volume.ts';
import type { Certificate } from '../../../../protocol/schemas/traffic/certificate.ts';
import { waitFor } from '../../../framework/wait.ts';
import { DAYS_PER_MONTH, Site, WAIT_MS } from './site.ts';

// A year in 12 monthly steps. The tests build on each other. test/sim/fleet/quiet-year lives every day of the same year.

const DAY_MS = 86_400_000;
const badVersions: Readonly<Record<number, string>> = {
  4: 'set -- "$@" --loadmodule /usr/lib/lost.so',
  // It works on a new installation, but the shop has a cart in database 3.
  8: 'set -- "$@" --databases 2',
};

const cleanup = new AsyncDisposableStack();
let site: Site;
/** The orders that the backup of each month must have. */
const ordersBeforeMonth = new Map<number, number[]>();

beforeAll(async () => {
  site = await Site.open(cleanup);
}, 2 * WAIT_MS);

let hasFailed = false;
beforeEach(({ skip, onTestFailed }) => {
  skip(hasFailed, 'an earlier step has failed');
  onTestFailed(async () => {
    hasFailed = true;
    console.log((await site.shell.attempt('shoal status; shoal op ls --all', site.hosts[0])).out);
  });
});

afterAll(async () => {
  console.log(site?.smtp.mails.map(({ text }) => text).join('\n'));
  await cleanup.disposeAsync();
}, WAIT_MS);

const nowMs = () => Date.now() + site.month * DAYS_PER_MONTH * DAY_MS;
const problems = async (): Promise<HealthProblem[]> =>
  JSON.parse((await site.shell.attempt('shoal status --json', site.hosts[0])).out).problems;
const volume = (name: string) => site.json<Volume>(`volume show shop/${name}`);

/** Lets months pass. In each, a good version goes live or a bad one does not, a backup is taken, and the certificate is valid. */
async function liveUntil(lastMonth: number): Promise<void> {
  while (site.month < lastMonth) {
    const month = site.month + 1;
    ordersBeforeMonth.set(month, [...site.orders]);
    const image = await site.passMonth(`echo ${month} >/tmp/version; ${badVersions[month] ?? 'true'}`);
    const isBad = month in badVersions;
    expect(image?.state, `month ${month}`).toBe(isBad ? 'skipped' : 'current');
    const shown = await site.run("shoal exec shop/carts -- sh -c 'cat /tmp/version; redis-cli -n 3 get user'");
    expect(shown.split(/\s+/)).toEqual([String(isBad ? month - 1 : month), 'ann']);
    const [latest] = (await site.json<Backup[]>('backup ls shop')).filter(({ cause }) => cause === 'schedule');
    expect(nowMs() - Date.parse(latest?.takenAt ?? '')).toBeLessThan(DAY_MS);
    const certificates = await site.json<Certificate[]>('cert ls');
    for (const { notAfter = '' } of certificates) expect(Date.parse(notAfter)).toBeGreaterThan(nowMs() + 14 * DAY_MS);
  }
}

async function expectEveryOrder(): Promise<void> {
  const { orders, receipts } = await site.served();
  expect(orders).toEqual(expect.arrayContaining(site.orders));
  expect(receipts).toEqual(expect.arrayContaining(site.orders));
}

describe('a mesh that is left alone for a year', { timeout: 4 * WAIT_MS }, () => {
  it('takes back a host after two months, which revives neither a token nor a stack', async () => {
    await site.run('shoal token create leaked --mesh-role admin --out leaked.token');
    await liveUntil(1);
    const withData = (await site.json<Volume[]>('volume ls')).map(({ hostName }) => hostName);
    const away = site.hosts.findLast((host) => !withData.includes(host)) ?? 'h3';
    await site.run(`shoal host drain ${away} --move-volumes --wait; shoal host uncordon ${away}`);
    await site.run(`shoal deploy blog/local --image shoal-test:1 --constraint host==${away}`);
    await site.cluster.script('off', away);
    site.hosts = site.hosts.filter((host) => host !== away);
    const [{ id } = { id: '' }] = (await site.json<{ id: string; name: string }[]>('token ls')).filter(
      ({ name }) => name === 'leaked',
    );
    await site.run(`shoal token rm ${id} --yes; shoal stack rm blog --purge --yes`);
    await liveUntil(3);

    await site.cluster.script('on', away);
    site.hosts.push(away);
    for (const host of site.hosts) {
      const { exitCode, err } = await site.shell.attempt('shoal --token-file leaked.token host ls', host);
      expect([exitCode === 0, err]).toEqual([false, expect.stringMatching(/token|away/)]);
    }
    await waitFor(
      'its containers to go',
      async () => !(await site.run('docker ps -a', away)).includes('blog'),
      WAIT_MS,
    );
    for (const host of site.hosts) expect(await site.run('shoal stack ls', host)).not.toContain('blog');
    await waitFor('no problem', async () => (await problems()).length === 0, WAIT_MS);
  });

  it('keeps the receipts of both sides of a partition, and names the second copy in one e-mail', async () => {
    await liveUntil(5);
    const database = (await volume('db-data-1')).hostName ?? '';
    // The cut-off side needs both, to take orders.
    if ((await volume('receipts')).hostName !== database)
      await site.run(`shoal volume move shop/receipts --to ${database}`);
    const other = site.hosts.find((host) => host !== database) ?? '';
    await site.run('shoal backup create shop');
    await site.cluster.script('cut', database);
    await waitFor('the loss', async () => (await site.run('shoal host ls', other)).includes('down'), WAIT_MS);
    expect(await site.order(database)).toBe(true);
    const lateOrder = site.orders.at(-1);
    await site.run(
      `shoal restore shop --only receipts --data-only --host ${other} --no-undo --yes --confirm shop`,
      other,
    );
    await site.cluster.script('heal', database);

    const copy = await waitFor(
      'the old copy',
      async () => (await volume('receipts')).oldCopies.find((each) => each.isSecondHistory),
      WAIT_MS,
    );
    await waitFor('the e-mail', () => site.smtp.mails.some(({ text }) => text.includes(copy.id)), WAIT_MS);
    expect((await site.served()).receipts).not.toContain(lateOrder);
    await site.run(`shoal volume switch shop/receipts --to ${copy.id} --yes`);
    await expectEveryOrder();
    // Shoal keeps the other history until a user deletes it.
    const replaced = (await volume('receipts')).oldCopies.find(({ expiresAt }) => expiresAt === undefined);
    await site.run(`shoal volume rm shop/receipts --old-copy ${replaced?.id} --yes`);
  });

  it('moves to three new hosts while visitors order', async () => {
    await liveUntil(9);
    const old = site.hosts;
    await site.cluster.script('up', '6');
    site.hosts = ['h4', 'h5', 'h6', ...old];
    await waitFor('six hosts', async () => (await site.run('shoal host ls')).match(/healthy/g)?.length === 6, WAIT_MS);
    let isMoving = true;
    const ordering = (async () => {
      while (isMoving) await site.order();
    })();
    try {
      for (const host of old) await site.run(`shoal host cordon ${host}`);
      for (const host of old) await site.run(`shoal host drain ${host} --move-volumes --deadline 24h --wait`);
      for (const host of old) await site.run(`shoal host rm ${host} --yes`);
    } finally {
      isMoving = false;
      await ordering;
    }
    for (const host of old) await site.cluster.script('off', host);
    site.hosts = ['h4', 'h5', 'h6'];
    await expectEveryOrder();
  });

  it('ends without a problem, and restores an off-site backup that is five months old', async () => {
    await liveUntil(12);
    await expectEveryOrder();
    await waitFor('no problem', async () => (await problems()).length === 0, WAIT_MS);
    const isOfMonth7 = ({ takenAt }: Backup) =>
      Math.round((nowMs() - Date.parse(takenAt)) / DAY_MS) === 5 * DAYS_PER_MONTH;
    const backup = (await site.json<Backup[]>('backup ls shop')).find(
      (each) => isOfMonth7(each) && each.places.includes('main'),
    );
    await site.run(`shoal restore shop --backup ${backup?.id} --from main --as earlier`);
    const orders = (await site.run("echo 'TABLE orders' | shoal db shell earlier/db -- -qAt")).split('\n').map(Number);
    expect(orders).toEqual(expect.arrayContaining(ordersBeforeMonth.get(7) ?? []));
    expect(orders).not.toContain(site.orders.at(-1));
    expect(site.smtp.mails.length).toBeLessThanOrEqual(10);
  });
});
