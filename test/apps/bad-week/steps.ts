import assert from 'node:assert/strict';
import { commandOf } from '../../../protocol/health/actions.ts';
import type { HealthProblem } from '../../../protocol/schemas/health/health-problem.ts';
import type { DeployRecord } from '../../../protocol/schemas/stacks/deploy.ts';
import type { Answers } from '../../cluster/fleet/install/machine.ts';
import type { Scenario, Step } from '../guides/follow-guide.ts';
import { cutPowerUnderLoad, primaryHostIn, readMail, returnHost, waitForReplicas } from '../guides/power-cut.ts';
import { SHOP, type Site } from '../guides/site.ts';
import { eventually, order, page } from '../guides/visitor.ts';
import { DB_PASSWORD, FILES, IMAGES, LOGO, startOldServer } from './old-server.ts';

const LEAK = `import threading
threading.Timer(15, lambda: b"x" * 2**30).start()
`;
/** The token of a developer in the team, on the first machine. */
const TOKEN_FILE = '/root/developer.token';

const confirming = (name: string): Answers => [[/to confirm/, name]];
const sourceOf = (file: string) => FILES[file] ?? assert.fail(`no file ${file}`);
const inspect = async <T>(site: Site, line: string): Promise<T> => JSON.parse(await site.inspect(`${line} --json`));
const historyOf = (site: Site) => inspect<DeployRecord[]>(site, 'shoal stack history store');
const commitOf = async (site: Site) => (await page<{ commit: string }>(site, '/')).commit;
const themeOf = async (site: Site) => (await site.inspect("shoal exec store/files -- sh -c 'echo $THEME'")).trim();
const logoOf = async (site: Site, ...flags: string[]) =>
  (await site.visit(`https://${SHOP}/uploads/logo.svg`, ...flags)).body;
const assertSuggests = (output: string, command: string) => assert(output.includes(command), output);

/** Returns all the data that visitors see. */
const dataOf = async (site: Site, ...flags: string[]) => ({
  orders: (await page<string[]>(site, '/orders', ...flags)).sort(),
  products: await page<string[]>(site, '/products', ...flags),
  logo: await logoOf(site, ...flags),
});

/** Runs a command as a colleague, or as Shoal does at night. It is not in the guide. */
const meanwhile = (site: Site, line: string) => site.machine(site.live[0] ?? '').sh(line);

/** Pushes a change, and waits until it is deployed. */
async function deploy(site: Site, files: Readonly<Record<string, string>>): Promise<void> {
  const commit = await site.repository.push('main', files);
  await eventually(`${commit} to be deployed`, async () => {
    const found = (await historyOf(site)).find((each) => each.commit === commit);
    assert.equal(found?.state, 'succeeded', found?.detail);
    assert.equal(await commitOf(site), commit);
  });
}

const adoptOldServer: Step = async (site, reader) => {
  const before = await dataOf(site, '--insecure');
  assert.deepEqual([before.orders.length, before.products, before.logo], [1, ['anchor'], LOGO]);
  assertSuggests(await reader.next('shoal adopt'), 'shoal adopt shop');
  const adopted = await reader.next('adopt shop', confirming('shop'));
  reader.note(/shop was down for .*/.exec(adopted)?.[0] ?? assert.fail(adopted));
  assert.doesNotMatch(await site.inspect('docker ps'), /traefik|shop-\w+-1$/m);
  assert.deepEqual(await eventually('a trusted certificate', () => dataOf(site)), before);

  assertSuggests(adopted, 'shoal adopt --remove-old shop');
  await reader.next('--remove-old', confirming('shop'));
  assertSuggests(adopted, 'shoal db adopt shop/db');
  await reader.next('db adopt', confirming('shop/db'));
  assert.match(await site.inspect('shoal db ls'), /^shop\/db +postgres 15/m);
  assert.deepEqual(await dataOf(site), before);

  const containers = () => site.inspect('shoal ps --quiet');
  const running = await containers();
  await reader.next('shoal export');
  await reader.next('git ');
  const committed = await site.inspect('git -C mesh show');
  assert.match(committed, /stacks\/shop\.yaml.*databases:/s);
  assert(!committed.includes(DB_PASSWORD), 'the export has the password');
  assert.match(await reader.next('shoal apply'), /^nothing to change$/m);
  assert.equal(await containers(), running);
  await reader.offTheClock(async () => void (await meanwhile(site, 'shoal backup create shop')));
};

const shareAndRename: Step = async (site, reader) => {
  const before = await dataOf(site);
  await reader.next('--git', confirming('shop'));
  await reader.next('team set');
  await meanwhile(site, `shoal token create bob --type robot --team sales --out ${TOKEN_FILE}`);
  const stacksOfTeam = async () => (await site.inspect(`SHOAL_TOKEN_FILE=${TOKEN_FILE} shoal stack ls --quiet`)).trim();
  assert.equal(await stacksOfTeam(), '');
  await reader.next('stack transfer', confirming('shop'));
  await reader.next('stack rename', confirming('shop'));
  assert.equal(await stacksOfTeam(), 'store');
  await deploy(site, { 'web/notes.py': '# After the rename.\n' });
  assert.deepEqual(await dataOf(site), before);
};

const pushMemoryLeak: Step = async (site, reader) => {
  const good = await commitOf(site);
  const bad = await site.repository.push('main', {
    'web/web.py': LEAK + sourceOf('web/web.py'),
    'compose.yaml': sourceOf('compose.yaml').replace('summer', 'winter'),
  });
  const mail = await readMail(site, reader, 0);
  await eventually('the rollback', async () => {
    const history = await historyOf(site);
    const failed = history.find(({ commit }) => commit === bad) ?? assert.fail('the push is not listed');
    assert.deepEqual(failed.apps?.map(({ name }) => name).sort(), ['files', 'web']);
    assert.equal(history.find(({ number }) => number === failed.undoneBy)?.state, 'succeeded');
  });
  assert.deepEqual([await commitOf(site), await themeOf(site)], [good, 'summer']);

  // Home shows the response of this request.
  const token = (await site.inspect('cat /var/lib/shoal/admin.token')).trim();
  const url = `https://${site.addressOf('h2')}:7443/v1/problems`;
  const { items } = await page<{ items: HealthProblem[] }>(site, url, '--insecure', '--oauth2-bearer', token);
  assert.equal(items.length, 1, JSON.stringify(items));
  const [{ detail, evidence, next: action } = assert.fail()] = items;
  const next = commandOf(action);
  assert.match(detail, new RegExp(`${bad.slice(0, 7)}.*rolled back`));
  const [cause = ''] = evidence?.detail.split('\n') ?? [];
  assert.match(cause, /memory/);
  const status = await reader.next('shoal status');
  // It must fail while there is a problem.
  const doctor = await reader.next('shoal doctor', [], { shoal: '! shoal' });
  for (const view of [status, doctor, mail.text])
    for (const text of [detail, cause, next]) assert(view.includes(text), `"${text}" is not in:\n${view}`);
  assert.match(await reader.next(next), new RegExp(`^(?=.*${bad.slice(0, 7)}).*failed`, 'm'));

  await deploy(site, { 'web/web.py': sourceOf('web/web.py'), 'web/notes.py': '# Without the leak.\n' });
  assert.equal(await themeOf(site), 'winter');
  assert.match(await site.inspect('shoal status'), /^no problems$/m);
};

const dropTable: Step = async (site, reader) => {
  await meanwhile(site, "shoal exec store/files -- sh -c 'printf broken >/www/uploads/logo.svg'");
  const brokenAt = new Date().toISOString();
  await reader.offTheClock(async () => void (await meanwhile(site, 'shoal backup create store')));

  // No backup has the second product, which is from the second before the drop.
  const statements = [
    "INSERT INTO products VALUES ('buoy')",
    'DO $$ BEGIN PERFORM pg_sleep(1); END $$',
    `SELECT to_char(now(), 'YYYY-MM-DD HH24:MI:SS')`,
    'DROP TABLE products',
  ];
  const flags = statements.map((sql) => `-c '${sql.replaceAll("'", `'\\''`)}'`).join(' ');
  const TIME = (await meanwhile(site, `shoal db shell store/db -- -qAt ${flags} </dev/null`)).trim();
  assert.equal((await site.visit(`https://${SHOP}/products`)).status, 500);
  const orders = [...(await page<string[]>(site, '/orders')), await order(site), await order(site)].sort();

  assert.match(await reader.next('--table products', [], { TIME }), /2 rows restored/);
  assert.deepEqual(await dataOf(site), { orders, products: ['anchor', 'buoy'], logo: 'broken' });
  await reader.next('--file /logo.svg', confirming('store'), { yesterday: brokenAt });
  assert.equal(await logoOf(site), LOGO);
};

const losePrimary: Step = async (site, reader) => {
  const advice = await reader.next('host whatif');
  assertSuggests(advice, 'shoal db ha store/db');
  await reader.next('db ha', confirming('store/db'));
  await waitForReplicas(site, 'store/db');
  const host = primaryHostIn(await reader.next('shoal ps'));
  assert.equal(site.smtp.mails.length, 1, JSON.stringify(site.smtp.mails, undefined, 2));
  await cutPowerUnderLoad(site, reader, host, 'store/db');
  await reader.offTheClock(() => returnHost(site, reader, host, 'store/db'));
};

const removeStack: Step = async (site, reader) => {
  const idsOf = async (command: string) => (await site.inspect(`shoal ${command} --quiet`)).split('\n');
  const state = async () => ({
    data: await dataOf(site),
    commit: await commitOf(site),
    certificate: (await site.visit(`https://${SHOP}`)).certificate,
    deploys: (await historyOf(site)).map(({ id }) => id),
    settings: await site.inspect('shoal export --with-values'),
  });
  const [before, backups] = [await state(), await idsOf('backup ls store')];
  const removed = await site.type('shoal stack rm store --volumes', confirming('store'));
  reader.transcript.push(removed);
  await eventually('the shop to be gone', () => assert.rejects(page(site, '/')));

  assert.match(await reader.next('--bin'), /^store /m);
  assertSuggests(removed, 'shoal stack undelete store');
  await reader.next('stack undelete');
  assert.deepEqual(await eventually('the shop', state), before);
  const kept = await idsOf('backup ls store');
  assert.deepEqual(
    backups.filter((id) => !kept.includes(id)),
    [],
  );
  await waitForReplicas(site, 'store/db');
  await order(site);
  await reader.offTheClock(() => deploy(site, { 'web/notes.py': '# After the undelete.\n' }));
  assert.match(await site.inspect('shoal status'), /^no problems$/m);
  assert.equal(site.smtp.mails.length, 3, JSON.stringify(site.smtp.mails, undefined, 2));
};

/** The bad-week test. It starts with Shoal on three hosts, of which the first is the old server. */
export const badWeek: Scenario = {
  guide: 'docs/problems/bad-week.md',
  site: { purpose: 'bw', hosts: 3, images: IMAGES, files: FILES },
  async prepare(site) {
    await startOldServer(site);
    await site.installShoal();
    await site.getStarted(4);
    await site.type('shoal setting set smtp --host smtp.example.com --from shoal@example.com --username shoal', [
      [/Password/, site.smtp.settings.password ?? ''],
    ]);
    await site.type('shoal notify set ops --to ann@example.com');
  },
  steps: {
    'adopts a shop behind Traefik with its database, and applies the export without a change': adoptOldServer,
    'shares the stack with a team, renames it, and deploys the next push': shareAndRename,
    'rolls back a push that runs out of memory, and says so in every view': pushMemoryLeak,
    'gets back a dropped table and a file, and keeps the later orders': dropTable,
    'survives a power cut of the primary under load, and its return': losePrimary,
    'undoes the removal of the stack': removeStack,
  },
};
