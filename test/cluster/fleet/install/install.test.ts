import { appendFile, copyFile, readFile, readlink, stat, writeFile } from 'node:fs/promises';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RealCluster } from '../../../framework/real-cluster.ts';
import { waitFor } from '../../../framework/wait.ts';
import { Machine } from './machine.ts';

const NOTHING_TO_CHANGE = 'nothing to change: Shoal is installed and the agent is running\n';
const PROGRAM = ['/opt/shoal', '/usr/local/bin/shoal'];
const KEPT = ['/etc/shoal', '/var/lib/shoal', '/var/log/shoal'];
const ADMIN_TOKEN = '/var/lib/shoal/admin.token';
const NO_SERVICES = { wireguard: [], network: [], ingress: [] };
const SECRET = 'shoal1.c2VjcmV0';

/** Extracts the command or value that follows `label` in the output of install.sh. */
function printed(output: string, label: string): string {
  const command = new RegExp(`^ +${label} +(.*?)( {3}|$)`, 'm').exec(output)?.[1];
  if (command === undefined) throw new Error(`install.sh printed no "${label}"`, { cause: output });
  return command;
}

/** Returns the paths that exist on the machine. */
async function found(machine: Machine, paths: readonly string[]): Promise<readonly string[]> {
  return (await machine.sh(`ls -d ${paths.join(' ')} 2>/dev/null || :`)).split('\n').filter(Boolean).sort();
}

const membersSeenBy = async (machine: Machine) =>
  (await machine.hosts()).map(({ name, status }) => `${name} ${status}`).sort();

/** Gives the machine's unpacked release another id, which makes it a new version. */
async function setReleaseId(machine: Machine, id: string): Promise<void> {
  const file = machine.path('/srv/shoal/release.json');
  await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), id }, undefined, 2));
}

/** Covers two machines from install to purge. The tests run in order, and each depends on the previous ones. The main path is not tagged as long. */
describe('install.sh', () => {
  let cluster: RealCluster;
  let first: Machine;
  let second: Machine;
  /** The output of the first installation. */
  let output = '';
  beforeAll(async () => {
    cluster = await RealCluster.up({ purpose: 'i', hosts: 2, agents: false });
    [first, second] = await Promise.all([Machine.of(cluster, 1), Machine.of(cluster, 2)]);
  });
  afterAll(() => cluster?.down());

  it('requires root', async () => {
    const { code, stderr } = await first.fails('setpriv --reuid=65534 --regid=65534 --clear-groups ./install.sh');
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: expect.stringMatching(/^error: install\.sh must run as root\nnext: sudo /),
    });
  });

  it.for([`--join ${SECRET}`, `--join=${SECRET}`, `--token=${SECRET}`, `--token ${SECRET}`])(
    'rejects a token on the command line without printing it: %s',
    async (args) => {
      const { code, stderr } = await first.fails(`./install.sh ${args}`);
      expect(code).toBe(2);
      expect(stderr).toContain('Set SHOAL_TOKEN_FILE, or pass the token on standard input');
      expect(stderr).not.toContain(SECRET);
    },
  );

  it('prints the planned changes in a dry run and makes none', async () => {
    const plan = await first.run('./install.sh', '--dry-run');
    expect(plan).toContain('would: start the Docker engine\n');
    expect(plan).toContain('would: start a new mesh\n');
    expect(plan).toContain('would: start shoal-network\n');
    expect(await found(first, [...PROGRAM, ...KEPT, '/run/docker.sock'])).toEqual([]);
  });

  it('names the setting to change when a port is in use', async () => {
    const occupied = 'socat TCP-LISTEN:5000 /dev/null & until ss -Hltn | grep -q :5000; do :; done';
    const { code, stderr } = await first.fails(`${occupied}; ./install.sh --dry-run; code=$?; kill $!; exit $code`);
    expect({ code, stderr }).toEqual({
      code: 1,
      stderr: expect.stringMatching(
        /port 5000.*\(SHOAL_REGISTRY_LISTEN\)\nnext: .*SHOAL_REGISTRY_LISTEN=127\.0\.0\.1:PORT/,
      ),
    });
  });

  it('rejects an address range for a host that joins', async () => {
    const { code, stderr } = await first.fails('./install.sh --join --network-range 10.32.0.0/12');
    expect({ code, stderr }).toEqual({ code: 2, stderr: expect.stringContaining('the first host sets the range') });
  });

  it('says how much space it needs on a full file system', async () => {
    const { stderr } = await first.fails('mount -t tmpfs -o size=8m small /opt && ./install.sh');
    expect(await found(first, [...PROGRAM, ...KEPT])).toEqual([]);
    await first.sh('umount /opt');
    expect(stderr).toContain('/opt/shoal needs 1500 MB, but 8 MB are free');
  });

  it('creates a new mesh from a checkout and prints the next steps', async () => {
    output = await first.sh('/srv/checkout/install.sh --network-range 10.32.0.0/12');
    expect(printed(output, 'next host')).toBe('shoal host add');
    expect(await found(first, ['/opt/shoal/.build.*'])).toEqual([]);
    // The remaining tests install from the release that this one built.
    const installed = await readlink(first.path('/opt/shoal/current'));
    for (const machine of [first, second]) await machine.unpack(first.path(`${installed}/release.tar.gz`));
    expect(printed(output, 'firewall')).toContain('TCP 7421, 7422 and 7424, UDP 7423');
    expect(printed(output, 'API')).toBe('http://127.0.0.1:7420');
    expect(printed(output, 'console')).toMatch(/^https:\/\/[\d.]+:7443\/$/);
    expect(printed(output, 'CA')).toMatch(/^sha256:[0-9a-f]{64}$/);
    expect(printed(output, 'first admin')).toContain(`${printed(output, 'console')}#`);
    expect(printed(output, 'admin token')).toBe(ADMIN_TOKEN);
    expect(await membersSeenBy(first)).toEqual(['h1 alive']);
    for (const secret of [ADMIN_TOKEN, '/etc/shoal/env'])
      expect((await stat(first.path(secret))).mode & 0o077, secret).toBe(0);
  });

  it('explains to non-root users why the shoal command fails', async () => {
    const { code, stderr } = await first.fails(
      'HOME=/ setpriv --reuid=65534 --regid=65534 --clear-groups shoal host ls',
    );
    expect({ code, stderr }).toEqual({ code: 6, stderr: expect.stringContaining(`only root can read ${ADMIN_TOKEN}`) });
  });

  it('prints a first deploy command that works', async () => {
    await first.run('docker', 'load', '--input', '/srv/shoal-test.tar');
    await first.sh(printed(output, 'first app').replace('nginx:alpine', 'shoal-test:1 --replicas 2'));
    expect((await first.running()).containers).toHaveLength(2);
    expect(await first.networkTraces()).toContainEqual(expect.stringMatching(/^10\.32\.0\.0\/12 dev shoalwg/));
  });

  it('logs root in to the registry', async () => {
    expect(await first.sh('docker login 127.0.0.1:5000 </dev/null')).toContain('Login Succeeded');
  });

  it('changes nothing and restarts nothing when run again', async () => {
    const before = await first.running();
    expect(await first.run('/srv/checkout/install.sh')).toBe(NOTHING_TO_CHANGE);
    expect(await first.run('./install.sh')).toBe(NOTHING_TO_CHANGE);
    expect(await first.running()).toEqual(before);
  });

  it('restarts the agent after it is killed', { tags: 'long' }, async () => {
    const { agents: killed, ...others } = await first.running();
    await first.sh(`kill -KILL ${killed.join(' ')}`);
    await waitFor('the agent to respond', async () => (await membersSeenBy(first)).includes('h1 alive'));
    expect(await first.running()).toEqual({ ...others, agents: [expect.not.stringMatching(`^${killed[0]}$`)] });
  });

  it('restarts the network services after they are killed', { tags: 'long' }, async () => {
    const { services: killed, ...others } = await first.running();
    await first.sh(`kill -KILL ${Object.values(killed).flat().join(' ')}`);
    await waitFor('new processes', async () => {
      const { services } = await first.running();
      const pids = Object.values(services).flat();
      const before = Object.values(killed).flat();
      return pids.length === before.length && !pids.some((pid) => before.includes(pid));
    });
    expect(await first.running()).toMatchObject(others);
  });

  it('saves a changed setting and restarts only the agent', { tags: 'long' }, async () => {
    const { agents: before, ...others } = await first.running();
    // These proxies do not exist, so this also checks that local requests bypass them.
    await first.sh('SHOAL_ZONE=west https_proxy=http://proxy.corp:3128 http_proxy=http://127.0.0.1:9 ./install.sh');
    expect(await first.running()).toEqual({ ...others, agents: [expect.not.stringMatching(`^${before[0]}$`)] });
    expect(await first.run('./install.sh')).toBe(NOTHING_TO_CHANGE);
    expect(await first.hosts()).toMatchObject([{ name: 'h1', zone: 'west' }]);
    const [agent] = first.agents();
    const environment = await readFile(first.path(`/proc/${agent}/environ`), 'utf8');
    expect(environment.split('\0')).toContain('HTTPS_PROXY=http://proxy.corp:3128');
  });

  it('upgrades to another release, and keeps containers, the ingress and the tunnel running', {
    tags: 'long',
  }, async () => {
    const { agents: before, ...others } = await first.running();
    const version = await readlink(first.path('/opt/shoal/current'));
    await setReleaseId(first, '9.0.0-new');
    await appendFile(first.path('/srv/shoal/dist/shoal-network.js'), '\n// changed\n');
    for (const name of ['ingress', 'wireguard']) await appendFile(first.path(`/srv/shoal/bin/shoal-${name}`), ':\n');
    await appendFile(first.path('/srv/shoal/agent/traffic/ingress/nginx/nginx.conf'), '\nworker_priority 1;\n');
    expect(await first.run('./install.sh', 'upgrade')).toContain('reload shoal-ingress');
    expect(await readFile(first.path('/run/shoal-ingress/nginx.conf'), 'utf8')).toContain('worker_priority 1;');
    expect(await readlink(first.path('/opt/shoal/current'))).not.toBe(version);
    expect(await first.running()).toEqual({
      ...others,
      agents: [expect.not.stringMatching(`^${before[0]}$`)],
      services: { ...others.services, network: [expect.not.stringMatching(`^${others.services.network[0]}$`)] },
    });
    expect(await first.run('./install.sh', 'upgrade')).toBe(NOTHING_TO_CHANGE);
  });

  it('returns to the previous release if the new agent does not become healthy', { tags: 'long' }, async () => {
    const before = await first.running();
    await setReleaseId(first, '9.0.1-broken');
    await first.sh('mv dist/shoal.js /srv/ && touch dist/shoal.js');
    const failure = await first.fails('INSTALL_SHOAL_READY_SECONDS=1 ./install.sh upgrade');
    await first.sh('mv /srv/shoal.js dist/');
    expect(failure).toEqual({ code: 1, stderr: expect.stringContaining('this host returned to 9.0.0-new') });
    expect(await readlink(first.path('/opt/shoal/current'))).toBe('/opt/shoal/9.0.0-new');
    expect(await membersSeenBy(first)).toEqual(['h1 alive']);
    expect(await first.running()).toEqual({ ...before, agents: [expect.any(String)] });
  });

  it('keeps containers and data on uninstall, and reuses them on reinstall', { tags: 'long' }, async () => {
    const before = await first.running();
    const [self] = await first.hosts();
    const uninstall = printed(output, 'uninstall');
    const refusal = await first.fails(`${uninstall} </dev/null`);
    expect(refusal).toMatchObject({ code: 1, stderr: expect.stringContaining('run it again with --yes') });
    expect(await first.running()).toEqual(before);

    await first.sh(`${uninstall} --yes`);
    expect(await first.running()).toEqual({ ...before, agents: [], services: NO_SERVICES });
    expect(await first.networkTraces()).toContain('table ip shoal'); // the containers stay isolated
    expect(await found(first, [...PROGRAM, ...KEPT])).toEqual(KEPT);

    await first.run('./install.sh');
    expect(await first.hosts()).toMatchObject([{ id: self?.id, zone: 'west', containers: 2 }]);
    expect(await first.running()).toEqual({
      ...before,
      agents: [expect.any(String)],
      services: expect.objectContaining({ network: [expect.any(String)] }),
    });
  });

  it('joins a second host, even if it is killed at each step', { tags: 'long' }, async () => {
    await first.sh('shoal token create --out join.token');
    await copyFile(first.path('/srv/shoal/join.token'), second.path('/srv/shoal/join.token'));
    const last = await second.sh(
      'SHOAL_TOKEN_FILE=join.token /srv/checkout/test/cluster/fleet/install/kill-each-step --join',
    );
    expect(last).toMatch(/killed at: install version.*killed at: join the mesh.*killed at: start the agent/s);
    expect(await second.sh('shoal cert ca --fingerprint')).toContain(printed(output, 'CA'));
    expect(await found(second, ['/opt/shoal/.build.*'])).toEqual([]);
    await second.sh('cmp /srv/release.tar.gz /opt/shoal/current/release.tar.gz');
    for (const machine of [first, second]) {
      await waitFor(
        'both to see each other',
        async () => (await membersSeenBy(machine)).join() === 'h1 alive,h2 alive',
      );
    }
    expect(await second.run('./install.sh', '--join')).toBe(NOTHING_TO_CHANGE);
    const renamed = await second.fails('./install.sh --name other');
    expect(renamed.stderr).toContain("this host joined its mesh as 'h2' and cannot be renamed");
  });

  it('lets a host that lost its data join again, even after an invalid token', { tags: 'long' }, async () => {
    await first.sh('shoal host rm h2 --yes --reason test && shoal token create --out rejoin.token');
    await copyFile(first.path('/srv/shoal/rejoin.token'), second.path('/srv/shoal/rejoin.token'));
    await second.sh('./install.sh uninstall --yes && rm -r /var/lib/shoal');
    const refusal = await second.fails(`echo ${SECRET} | ./install.sh --join`);
    expect(refusal).toMatchObject({ code: 1, stderr: expect.stringContaining('the token is incomplete') });
    await second.sh('SHOAL_TOKEN_FILE=rejoin.token ./install.sh --join');
    await waitFor('both to see each other', async () => {
      const members = await membersSeenBy(first);
      return members.includes('h1 alive') && members.includes('h2 alive');
    });
  });

  it('stops the network services when the container network is turned off', { tags: 'long' }, async () => {
    expect(await second.sh('SHOAL_NETWORK=off ./install.sh')).not.toContain('UDP');
    expect((await second.running()).services).toEqual(NO_SERVICES);
    expect(await second.run('./install.sh')).toBe(NOTHING_TO_CHANGE);
  });

  it('refuses to purge a host that is still a member', { tags: 'long' }, async () => {
    expect((await first.fails('./install.sh uninstall --purge --yes')).stderr).toContain('is still a member');
    expect(first.agents()).toHaveLength(1);
  });

  it('purges containers, the network and data, but not the engine', async () => {
    const { engine } = await first.running();
    await first.run('./install.sh', 'uninstall', '--purge', '--force', '--yes');
    expect(await first.running()).toEqual({ agents: [], engine, services: NO_SERVICES, containers: [] });
    expect(await found(first, [...PROGRAM, ...KEPT, '/run/shoal-network', '/run/shoal-ingress'])).toEqual([]);
    expect(await first.networkTraces()).toEqual([]);
    expect(await first.run('./install.sh', 'uninstall', '--purge', '--yes')).toBe('nothing to remove\n');
  });

  it('fails to join while the name is taken, and succeeds after the old member is evicted', {
    tags: 'long',
  }, async () => {
    await second.run('shoal', 'token', 'create', '--out', 'again.token');
    await copyFile(second.path('/srv/shoal/again.token'), first.path('/srv/shoal/again.token'));
    const join = './install.sh --join <again.token';
    expect((await first.fails(join)).stderr).toContain('Another member is named h1');
    expect(first.agents()).toEqual([]);

    await second.run('shoal', 'host', 'rm', 'h1', '--reason', 'test', '--yes');
    await first.sh(join);
    await waitFor('the host to be back', async () => (await membersSeenBy(second)).includes('h1 alive'));
    const env = await readFile(first.path('/etc/shoal/env'), 'utf8');
    expect(env).not.toContain('SHOAL_ZONE'); // no setting of the purged installation is left
  });
});
