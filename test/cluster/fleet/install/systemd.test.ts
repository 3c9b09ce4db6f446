/** @module-tag long */
import { execFile } from 'node:child_process';
import { cp, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import type { Container } from '../../../../protocol/schemas/foundation/host.ts';
import { RealCluster, runInCluster, TEST_IMAGES } from '../../../framework/real-cluster.ts';
import { rootShell } from '../../../framework/root-shell.ts';
import { TAKE_PORTS } from '../../../framework/take-ports.ts';
import { waitFor } from '../../../framework/wait.ts';

// Follows the README on two Debian machines with systemd as pid 1. It is the only test that runs Shoal in the units' sandbox.

const PACKAGE = join(import.meta.dirname, '../../../../scripts/package');
const [OLD, NEW] = ['1.0.0', '1.0.1'];
const HOSTS = ['h1', 'h2'];
const UNITS = 'shoal shoal-wireguard shoal-network shoal-ingress';
const WEB = 'http://shop.localhost/cgi-bin/version';
/** curl exits at its first failed request. */
const LOAD = "systemd-run -u load curl -sSf --fail-early -m 20 --rate 10/s -o /dev/null 'shop.localhost/?[1-99999]'";
const WAIT_MS = 90_000;

let cluster: RealCluster;

const { on, onAll, eventually } = rootShell(() => cluster);

/** Waits until the ingress of each host reaches both replicas, one of which is behind WireGuard. */
async function waitForRoutes(): Promise<void> {
  for (const host of HOSTS) await eventually(host, `curl -sf -m 3 '${WEB}?[1-20]' | sort -u | wc -l`).toBe('2');
}

/** Waits until the app with the volume runs on a host, and returns its container's name. */
async function notesOn(host: string): Promise<string> {
  const isIt = ({ app, ready, hostName }: Container) => app === 'notes' && ready && hostName === host;
  const find = async (): Promise<Container | undefined> => JSON.parse(await on('h1', 'shoal ps --json')).find(isIt);
  return (await waitFor(`shop/notes on ${host}`, find, WAIT_MS)).name;
}

async function buildReleases(folder: string): Promise<void> {
  const key = join(folder, 'minisign.key');
  await promisify(execFile)('minisign', ['-GW', '-s', key, '-p', join(folder, 'minisign.pub')]);
  for (const version of [OLD, NEW]) {
    const flags = ['--fast', '--target', 'linux-x64', '--version', version, '--out', join(folder, version)];
    await promisify(execFile)(PACKAGE, [...flags, '--sign-key', key, '--sign-npm-node']);
  }
}

async function boot(): Promise<void> {
  cluster = await RealCluster.up({ purpose: 'sd', hosts: 2, systemd: true });
}

beforeAll(async () => {
  await using releases = await mkdtempDisposable(join(tmpdir(), 'shoal-releases-'));
  // Both must end before a failure is reported, or the cluster would be left running.
  const steps = [boot(), buildReleases(releases.path)];
  await Promise.allSettled(steps);
  await Promise.all(steps);
  await cp(releases.path, cluster.sharedFolder, { recursive: true });
  await cp(TEST_IMAGES, join(cluster.sharedFolder, 'images.tar'));
  await cp('/usr/bin/busybox', join(cluster.sharedFolder, 'busybox'));
  // The test registry stands in for Docker Hub.
  await cluster.script('registry');
  const image = [`docker-archive:${TEST_IMAGES}:shoal-test:1`, 'docker://127.0.0.1:5000/library/web:1'];
  await cluster.script('exec', 'registry', '--', 'skopeo', 'copy', '--dest-tls-verify=false', ...image);
}, 600_000);
afterAll(() => cluster?.down());

beforeEach(({ onTestFailed }) =>
  onTestFailed(async () => console.error(...(await onAll("journalctl -n 25 -u 'shoal*'").catch(() => [])))),
);

it('installs from a release with one line, and adds a host with the printed command', async () => {
  const address = `http://${cluster.host(2).ip}:8099/${OLD}`;
  await on('h2', 'systemd-run -u releases /mnt/busybox httpd -f -p 8099 -h /mnt');
  await on('h1', 'mkdir -p /home/ann/site; echo mine >/home/ann/site/page; docker load -i /mnt/images.tar');
  await on('h1', `docker run -d --name old --restart always -p 80:80 -v /home/ann/site:/data shoal-test:3`);
  await eventually('h1', 'curl -sf localhost').toBe('shoal test image');
  await on('h1', LOAD);
  const output = await on('h1', `curl -fsSL ${address}/get-shoal.sh | sh -s -- ${address}`);
  await on('h2', 'systemctl stop releases');
  expect(output).toContain('verified the signature');
  expect(output).toContain(`https://${cluster.host(1).ip}:7443`);
  await on('h2', await on('h1', 'shoal host add'));
  await eventually('h2', 'shoal host ls').toMatch(/h1.*healthy.*\n.*h2.*healthy/);
  for (const states of await onAll(`systemctl is-active ${UNITS} | uniq`)) expect(states).toBe('active');
});

it('has left a container on port 80 alone, and adopts it with its directory in /home', async () => {
  await on('h1', 'systemctl status load; systemctl stop load');
  await on('h1', 'shoal adopt old --yes; shoal adopt --remove-old old --yes; shoal backup create old');
  await on('h1', 'shoal volume move $(shoal volume ls -q) --to h2');
  await eventually('h1', 'curl -sf localhost; shoal exec old/old -- cat /data/page').toBe('shoal test image\nmine');
  expect(await on('h1', 'shoal stack rm old --volumes --purge --yes >&2; cat /home/ann/site/page')).toBe('mine');
});

it('deploys an app that the ingress of each host serves', async () => {
  await on('h1', 'shoal image upstream set docker.io --url http://registry.test:5000');
  await on('h1', 'shoal deploy shop/web --image web:1 --mode global --route shop.localhost:80');
  await waitForRoutes();
});

it('gives a container its secret, its config file, DNS and a shell', async () => {
  await on(
    'h1',
    'echo hunter2 | shoal secret set shop/key; echo blue >color; shoal volume create shop/notes --host h1',
  );
  const mounts = '--secret key,uid=1000,mode=0400 --config-file color:/etc/color -v notes:/data';
  await on('h1', `shoal deploy shop/notes --image web:1 ${mounts}`);
  await eventually('h2', 'shoal exec -t -u 1000 shop/notes -- cat /run/secrets/key /etc/color').toMatch(
    /hunter2\s*blue/,
  );
  await eventually('h1', 'shoal exec shop/notes -- timeout 3 wget -qO- web').toBe('shoal test image');
});

it("serves SSH, and forwards to a container's loopback", async () => {
  const ssh = 'ssh -p 7423 -i ssh-key -o StrictHostKeyChecking=no shop/notes@localhost';
  await on('h1', "ssh-keygen -q -t ed25519 -N '' -f ssh-key; shoal user ssh-key add ssh-key.pub");
  await on('h1', `${ssh} -n httpd -p 127.0.0.1:81 -h /www`);
  expect(await on('h1', `printf 'GET / HTTP/1.0\\n\\n' | ${ssh} -W localhost:81`)).toContain('shoal test image');
});

it("moves a volume and restores its backup, with the files' owners and modes", async () => {
  const inNotes = async (host: string, line: string) => on(host, `docker exec ${await notesOn(host)} sh -ec '${line}'`);
  const read = 'cat /data/note; stat -c %u:%a /data/note';
  await inNotes('h1', 'cd /data; echo kept >note; chown 1000 note; chmod 4700 note');
  await on('h1', 'shoal backup create shop --only notes; shoal volume move shop/notes --to h2');
  expect(await inNotes('h2', `${read}; rm /data/note`)).toBe('kept\n1000:4700');
  await on('h1', 'shoal restore shop --only notes --yes');
  expect(await waitFor('the restored file', () => inNotes('h2', read), WAIT_MS)).toBe('kept\n1000:4700');
});

it("confines a team's container and build, and stops the container with its grant", async () => {
  const registry = await on('h1', "getent hosts registry.test | cut -d ' ' -f 1");
  const asTeam = (line: string) => on('h1', `SHOAL_TOKEN_FILE=red shoal ${line}`);
  await on('h1', 'shoal team set red; shoal token create ci --type robot --team red --role developer --out red');
  await on('h1', `shoal network egress --team red --allow ${registry}:5000/tcp; shoal team grant red kernel-tuning`);
  await asTeam('deploy red/api --image web:1 --constraint host==h1 --cpu-shares 4096');
  await eventually('h1', 'nft list set bridge shoal addresses').toContain(await asTeam('exec red/api -- hostname -i'));
  // Docker's own resolver does not know this name.
  await asTeam('exec red/api -- nslookup -type=a api 127.0.0.11');

  const step = `wget -qO- ${registry}:5000/v2/ && nc -w 5 ${cluster.host(1).ip} 7443 2>&1 | grep refused`;
  await on('h1', `mkdir source; printf 'FROM web:1\\nRUN ${step}' >source/Dockerfile`);
  expect(await asTeam('build source --tag red/api:1 2>&1')).toContain('FROM sha256:');

  await asTeam('deploy red/nightly --image web:1 --schedule @yearly --cpu-shares 4096');
  await on('h1', 'shoal team grant --revoke red kernel-tuning --stop');
  await expect(asTeam('app set red/nightly --resume')).rejects.toThrow('needs the grant kernel-tuning');
  await eventually('h1', 'docker ps -qf label=shoal.stack=red').toBe('');
});

it('keeps sending messages to the systemd watchdog', async () => {
  const lastFed = 'systemctl show --value -p WatchdogTimestampMonotonic shoal';
  await eventually('h1', lastFed).not.toBe(await on('h1', lastFed));
});

it('has pinned the key of its release, and refuses a tampered or unsigned one', async () => {
  expect(await on('h2', 'shoal setting show release-key')).toContain(await on('h2', 'tail -n 1 /mnt/minisign.pub'));
  expect(await on('h2', 'cat /etc/shoal/release.pub')).toBe(await on('h2', 'tail -n 1 /mnt/minisign.pub'));
  await on('h2', `cp -r /mnt/${NEW} forged; cd forged; truncate -s +1 *.tar.gz; sha256sum *.tar.gz >SHA256SUMS`);
  await expect(on('h2', 'shoal mesh upgrade forged --allow-unverified')).rejects.toThrow('tampered');
  await expect(on('h2', 'rm forged/*.minisig; shoal mesh upgrade forged')).rejects.toThrow('has no SHA256SUMS.minisig');
});

it('upgrades the mesh without restarting a container or failing a request', async () => {
  await waitForRoutes();
  const containers = () =>
    onAll("docker inspect -f '{{.Name}} {{.State.StartedAt}}' $(docker ps -qf label=shoal.container) | sort");
  const before = await containers();
  await onAll(LOAD);
  await on('h1', `shoal mesh upgrade /mnt/${NEW}`);
  await onAll('systemctl status load; systemctl stop load');
  expect(await containers()).toEqual(before);
  for (const version of await onAll('shoal --version')) expect(version).toContain(NEW);
  for (const host of HOSTS)
    await eventually(host, 'systemctl show --value -p ActiveState shoal-upgrade').toBe('inactive');
  await expect(on('h2', `sh /opt/shoal/${OLD}-*/install.sh`)).rejects.toThrow(`${OLD} is older than ${NEW}`);
});

it('leaves containers running and the loopback ports reserved when only the agent stops', async () => {
  const name = await notesOn('h2');
  expect(await on('h2', 'systemctl stop shoal; docker ps')).toContain(name);
  expect(await on('h2', `${TAKE_PORTS}; systemctl start shoal`)).toBe('');
  await waitForRoutes();
});

it('shuts down without failing a request, and gives containers their grace period with DNS and the tunnel', async () => {
  // It takes longer than the unit's TimeoutStopSec. By then, the only replica of web is on h1.
  const script = 'trap "sleep 35; timeout 9 wget -qO- web >/data/last; exit 0" USR1; sleep 9999 & wait';
  await on('h1', 'shoal volume create shop/slow --host h2');
  await on(
    'h1',
    `shoal deploy shop/slow --image web:1 -v slow:/data --stop-signal SIGUSR1 --stop-grace 2m -- sh -c '${script}'`,
  );
  // A client can still save its state in a database on the same host.
  const store = 'trap exit TERM; httpd -f -vv -p 80 -h /data 2>>/data/log & wait';
  const client = 'trap "sleep 3; timeout 5 wget -qO- store/saved; exit" TERM; sleep 9999 & wait';
  await on('h1', `shoal deploy shop/store --image web:1 --constraint host==h2 -v store:/data -- sh -c '${store}'`);
  await on('h1', `shoal deploy shop/client --image web:1 --constraint host==h2 -- sh -c '${client}'`);
  await on('h1', LOAD);
  // The shutdown may end the command before it returns.
  await runInCluster(cluster, 'h2', ['systemctl', 'reboot']);
  await expect.poll(() => cluster.script('status'), { timeout: 120_000, interval: 500 }).toMatch(/^h2 +\S+ +off/m);
  await on('h1', 'systemctl status load; systemctl stop load');
  expect(await on('h1', 'shoal host ls')).toMatch(/h2.*shut down/);
  expect(await on('h1', 'shoal status')).toContain('1 of 2 healthy (1 stopped)');
  await cluster.script('on', 'h2');
  // The boot has waited for the agent to report readiness.
  await on('h2', 'curl -sSf http://127.0.0.1:7420/livez');
  await eventually('h2', 'shoal exec shop/slow -- cat /data/last').toBe('shoal test image');
  await eventually('h2', 'shoal exec shop/store -- cat /data/log').toContain('/saved');
}, 400_000);

it('brings back apps, secrets and volumes after the reboot', async () => {
  await eventually('h2', 'shoal exec shop/notes -- cat /run/secrets/key /data/note').toMatch(/hunter2\s*kept/);
  await waitForRoutes();
  expect(await onAll(`systemctl show --value -p NRestarts ${UNITS} | sort -u`)).toEqual(['0', '0']);
});

it('leaves no unit, file, container or interface after an uninstall', async () => {
  await onAll('sh /opt/shoal/current/install.sh uninstall --purge --force --yes');
  const remains = `systemctl list-units --no-legend 'shoal*'
    find /etc /opt /run /usr/local/bin /var/lib -maxdepth 1 -name 'shoal*' ! -name '*.lock'
    find /etc/systemd -name 'shoal*'
    docker ps -aqf label=shoal.container
    ip -brief link | sed -n /shoal/p`;
  expect(await onAll(remains)).toEqual(['', '']);
});
