import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { Container, Host } from '../../protocol/schemas/foundation/host.ts';
import {
  ADDRESS,
  GUESTS,
  type Guest,
  installFirstHost,
  joinSecondHost,
  on,
  onAll,
  removeGuests,
  shoal,
  startClient,
  startGuests,
  vm,
} from './guests.ts';

// The tests up to "carries traffic" set up the mesh. Each later one needs only those.

const LOGS = resolve(import.meta.dirname, '../../.cache/vm-logs');
const PAGE = 'shoal test image';
const MiB = 2 ** 20;

beforeAll(() => startGuests());
beforeEach(({ onTestFailed }) =>
  onTestFailed(async () => {
    await vm('logs', LOGS);
    console.error(`The guests' journals are in ${LOGS}`);
  }),
);
afterAll(removeGuests);

const curl = (...args: string[]) => vm('outside', 'curl', '-sSf', '-m20', ...args);
const inside = (target: string, line: string) => shoal(`exec ${target} -- sh -ec`, line);
const hosts = async (): Promise<Host[]> => JSON.parse(await shoal('host ls --json'));
const statusOf = async (guest: Guest) => (await hosts()).find(({ name }) => name === guest)?.status;

async function containersOf(name: string): Promise<Container[]> {
  const all: Container[] = JSON.parse(await shoal('ps --json'));
  return all.filter(({ stack, app }) => `${stack}/${app}` === name);
}

const readyOn = async (name: string) =>
  (await containersOf(name)).flatMap(({ ready, hostName }) => (ready ? hostName : [])).sort();

const webOn = async (guest: Guest) =>
  (await containersOf('shop/web')).find(({ hostName }) => hostName === guest) ?? expect.fail(`no web on ${guest}`);

/** Fetches a page from within a container. A failure of `shoal exec` itself is an error. */
const fetchFrom = (container: string, host: string | undefined) =>
  inside(container, `timeout 5 wget -qO- ${host} || echo unreachable`);

/** Waits until each host's ingress reaches both replicas of shop/web, and each replica the other one. */
async function expectTraffic(): Promise<void> {
  for (const guest of GUESTS) {
    const pages = () => curl('-H', 'Host: shop.test', `${ADDRESS[guest]}/cgi-bin/version?[1-8]`);
    await expect.poll(async () => new Set((await pages()).split('\n')).size).toBe(2);
    const other = guest === 'v1' ? 'v2' : 'v1';
    await expect
      .poll(async () => fetchFrom((await webOn(guest)).name, `${(await webOn(other)).replica}.web`))
      .toBe(PAGE);
  }
}

/** Checks that demo/web cannot reach the addresses of shop/web on either host, although the network works for both. */
async function expectIsolation(): Promise<void> {
  await expect.poll(() => fetchFrom('demo/web', 'web')).toBe('nginx test image');
  for (const guest of GUESTS) {
    const { address } = await webOn(guest);
    await expect.poll(() => fetchFrom('shop/web', address)).toBe(PAGE);
    expect(await fetchFrom('demo/web', address)).toBe('unreachable');
  }
}

/** Without ufw, a closed port would refuse the connection. */
const expectFirewall = (guest: Guest) =>
  expect(curl('-m3', `${ADDRESS[guest]}:29999`)).rejects.toThrow(/timed out|timeout/i);

/** Fetches the URL with an assigned port that `output` contains, through each host. */
async function expectDemoPage(output: string): Promise<void> {
  const [url, port] = /http:\/\/[\d.]+:(3\d{4})/.exec(output) ?? expect.fail(`no URL in: ${output}`);
  for (const target of [url, ...GUESTS.map((guest) => `${ADDRESS[guest]}:${port}`)])
    await expect.poll(() => curl(target)).toBe('nginx test image');
  await Promise.all(GUESTS.map(expectFirewall));
}

/** No public CA issues a certificate for shop.test, so that warning is right. */
const PROBLEM = /^(FAIL|critical|WARN(?! shop\.test: The certificate is from the mesh's CA))/im;

const expectCleanDoctor = () =>
  Promise.all(GUESTS.map((guest) => expect.poll(() => on(guest, 'shoal doctor')).not.toMatch(PROBLEM)));

it('boots Debian 13 with cgroup v2, an active ufw, and confined wg and curl', async () => {
  const check = async (guest: Guest) => {
    expect(await on(guest, 'cat /etc/debian_version; stat -fc %T /sys/fs/cgroup')).toMatch(/^13\..*\ncgroup2fs$/);
    await expectFirewall(guest);
    const readKey = 'wg genkey | cat >/run/forbidden; wg set none private-key /run/forbidden';
    await expect(on(guest, readKey)).rejects.toThrow('fopen: Permission denied');
    await expect(on(guest, 'curl -sS file:///run/forbidden')).rejects.toThrow(/open file/);
  };
  await Promise.all(GUESTS.map(check));
});

it('installs from a release', async () => {
  expect(await installFirstHost()).toContain('done in ufw');
});

it("joins a host with the printed command, over the kernel's WireGuard", async () => {
  expect(await joinSecondHost()).toContain('done in ufw');
  await expect.poll(() => shoal('doctor')).toContain('The tunnel to v2 is up');
  for (const links of await onAll('ip link show type wireguard')) expect(links).toContain('shoalwg');
});

it("serves the URL of the README's one-line deploy through ufw", async () => {
  await expectDemoPage(await shoal('deploy demo/web --image nginx:alpine --route 80'));
});

it('carries traffic between hosts, and resolves outside names through systemd-resolved', async () => {
  await shoal('deploy shop/web --image web:1 --mode global --route shop.test:80');
  await expectTraffic();
  await expect.poll(() => fetchFrom('shop/web', 'registry.test:5000/v2/')).toBe('{}');
});

it('passes shoal doctor on each host', expectCleanDoctor);

it('isolates stacks', expectIsolation);

it('enforces memory and CPU limits', async () => {
  await shoal('deploy shop/small --image web:1 --memory 32m --cpu 0.5');
  expect(await inside('shop/small', 'cd /sys/fs/cgroup; cat memory.max cpu.max')).toBe(`${32 * MiB}\n50000 100000`);
  const spin = 'timeout 3 sh -c "while :; do :; done" || cat /sys/fs/cgroup/cpu.stat';
  await expect.poll(() => inside('shop/small', spin)).toMatch(/^nr_throttled [1-9]/m);
  await expect(inside('shop/small', 'dd if=/dev/zero of=/dev/null bs=64M count=1')).rejects.toThrow('exited with 137');
  await shoal('app rm shop/small --yes');
});

it('builds an image within its memory limit, and runs it on both hosts', async () => {
  await using context = await mkdtempDisposable(join(tmpdir(), 'shoal-context-'));
  // The agent sets the limit just after the step has started.
  const step = 'until grep -v max /sys/fs/cgroup/memory.max >/limit; do sleep 1; done';
  await writeFile(join(context.path, 'Dockerfile'), `FROM web:1\nRUN ${step}\n`);
  await shoal(
    'build dir --tag shop/built:1 --build-memory 128m --build-cpu 0.5 --build-disk 1g --build-timeout 5m',
    context.path,
  );
  await shoal('deploy shop/built --image shop/built:1 --mode global');
  await expect.poll(() => readyOn('shop/built')).toEqual(GUESTS);
  for (const { name } of await containersOf('shop/built'))
    expect(await inside(name, 'cat /limit')).toBe(`${128 * MiB}`);
  await shoal('app rm shop/built --yes');
});

it("moves a volume, with its files' owners and modes", async () => {
  const read = 'cd /data; sha256sum note; stat -c %u:%a note';
  await shoal('volume create shop/notes --host v1');
  await shoal('deploy shop/notes --image web:1 -v notes:/data');
  await inside('shop/notes', 'cd /data; head -c 3000000 /dev/urandom >note; chown 1000 note; chmod 640 note');
  const before = await inside('shop/notes', read);
  await shoal('volume move shop/notes --to v2');
  await expect.poll(() => readyOn('shop/notes')).toEqual(['v2']);
  expect(await inside('shop/notes', read)).toBe(before);
  await shoal('app rm shop/notes --yes');
});

it.each(['ufw reload', 'nft flush ruleset; ufw reload', 'systemctl restart docker'])(
  'has traffic, URLs and isolation after %s',
  async (line) => {
    await onAll(line);
    await expectTraffic();
    await expectDemoPage(await shoal('route ls'));
    await expectIsolation();
  },
);

it('reboots cleanly: no request fails, containers stop before DNS and the tunnel, and replicas are replaced', async () => {
  // It takes longer than Docker's and the agent's default stop timeouts. A second signal would run the trap again.
  const goodbye = `echo signal; sleep 35 & wait $!; timeout 20 wget -qO- ${(await webOn('v1')).replica}.web`;
  const script = `trap '{ ${goodbye}; } >>/data/last; exit' TERM; sleep 9999 & wait`;
  await shoal('volume create shop/slow --host v2');
  await shoal('deploy shop/slow --image web:1 -v slow:/data --stop-grace 3m -- sh -c', script);
  await shoal('host cordon v1');
  await shoal('deploy shop/movable --image web:1');
  await shoal('host uncordon v1');
  await expect.poll(() => readyOn('shop/movable')).toEqual(['v2']);
  await expectTraffic();

  const flags = ['-sS', '-m60', '--rate', '4/s', '-o', '/dev/null', '-w', '%{http_code}\n', '-H', 'Host: shop.test'];
  await using visitor = startClient('stdbuf', '-oL', 'curl', ...flags, `${ADDRESS.v1}/?[1-99999]`);
  await expect.poll(() => visitor.lines).not.toEqual([]);
  // The timer lets the command return before SSH stops.
  await on('v2', 'systemd-run --on-active=2 --timer-property=AccuracySec=1 systemctl reboot');
  await expect.poll(() => vm('status')).toContain('v2 off');
  expect(await statusOf('v2')).toBe('left');
  expect(await shoal('status')).toContain('1 of 2 healthy (1 stopped)');
  await expect.poll(() => readyOn('shop/movable')).toEqual(['v1']);

  await vm('on', 'v2');
  await expectTraffic();
  await expect.poll(() => visitor.lines.length).toBeGreaterThan(visitor.lines.length);
  expect(visitor.lines.filter((status) => status !== '200')).toEqual([]);
  await expect.poll(() => inside('shop/slow', 'cat /data/last')).toBe(`signal\n${PAGE}`);
});

it('keeps every acknowledged row of PostgreSQL through a power cut', async () => {
  const psql = ['psql', '-XAtq', `postgres://postgres@${ADDRESS.v1}?connect_timeout=20`];
  const sql = (query: string) => vm('outside', ...psql, '-c', query);
  await shoal('volume create shop/pg --host v2');
  await shoal('deploy shop/db --image postgres:15 -v pg:/var/lib/postgresql/data --route tcp/5432:5432');
  await expect.poll(() => sql('create table if not exists rows (id serial)')).toBe('');
  // The test image runs initdb without fsync. From here on, only what a program flushes reaches the disk.
  await on('v2', 'sysctl vm.dirty_writeback_centisecs=0; touch unflushed; sync; echo kept >>unflushed');

  await using writer = startClient(...psql);
  writer.input.end('insert into rows default values returning id \\watch 0.02\n');
  await expect.poll(() => writer.lines.length).toBeGreaterThan(500);
  await vm('off', 'v2');
  await expect.poll(() => statusOf('v2')).toBe('dead');
  await writer.stop();

  await vm('on', 'v2');
  expect(await on('v2', 'cat unflushed')).toBe('');
  await expect.poll(() => sql('select 1')).toBe('1');
  const stored = new Set((await sql('select id from rows')).split('\n'));
  expect(writer.lines.filter((id) => !stored.has(id))).toEqual([]);
  await expectTraffic();
});

it('ends healthy, and no service has crashed', async () => {
  await expectCleanDoctor();
  await expectDemoPage(await shoal('route ls'));
  await expectIsolation();
  for (const journal of await onAll('journalctl -o cat _PID=1'))
    expect(journal.match(/^shoal.*(Failed with result|Scheduled restart).*|.*ordering cycle.*/gm)).toBeNull();
});
