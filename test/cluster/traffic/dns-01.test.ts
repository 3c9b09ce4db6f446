/** @module-tag long */
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { deployed } from '../../framework/deploys.ts';
import { RealCluster, runInCluster, spawnInCluster } from '../../framework/real-cluster.ts';

const [OWN, UPDATED] = ['apps.example.com', 'corp.example.com'];
/** A generated name, a name and its wildcard through RFC 2136, and a wildcard whose challenge is a CNAME into the mesh's zone. */
const NAMES = [`web-shop.${OWN}`, `wiki.${UPDATED}`, `a.wiki.${UPDATED}`, 'a.shop.example.com'];
const ROOT = '/run/acme-root.pem';
const patiently = { timeout: 150_000, interval: 2_000 };

let cluster: RealCluster;
let outside: ReturnType<typeof spawnInCluster>;
let knotAddress: string;
let servers: { directory: string; caPem: string; rootUrl: string; secret: string };

async function run(line: string, input = ''): Promise<string> {
  const { exitCode, out, err } = await runInCluster(cluster, 'h1', line.split(' '), input);
  expect(exitCode, `${line}\n${out}${err}`).toBe(0);
  return out + err;
}

/** Requests every name from every host, trusting only the ACME server's root. Returns each serial number, or curl's error. */
async function serials(): Promise<string[]> {
  const requests = NAMES.flatMap((name) =>
    cluster.hosts.map(({ ip }) => `--resolve ${name}:443:${ip} https://${name}/`),
  );
  const found = requests.map(async (request) => {
    const curl = `curl -fsS --noproxy * --cacert ${ROOT} -o /dev/null -w %{certs} ${request}`;
    const { out, err } = await runInCluster(cluster, 'h1', curl.split(' '));
    return err || (/Serial Number:.*/.exec(out)?.[0] ?? out);
  });
  return Promise.all(found);
}

const enableAcme = (directory: string) =>
  run(`shoal setting set acme --email ops@example.com --directory ${directory} --ca-file -`, servers.caPem);

async function issued(count: number): Promise<void> {
  const pattern = new RegExp(`(acme +Pebble.* active .* dns-01 *\\n[^]*?){${count}}`);
  await expect.poll(() => run('shoal cert ls'), patiently).toMatch(pattern);
}

beforeAll(async () => {
  cluster = await RealCluster.up({ purpose: 'w', hosts: 2 });
  const [h1, h2] = [cluster.host(1), cluster.host(2)];
  await cluster.script('registry');
  const address = (await cluster.script('ip', 'registry')).trim();
  knotAddress = address.replace(/\d+$/, '153');
  await cluster.script('exec', 'registry', '--', 'ip', 'address', 'add', `${knotAddress}/32`, 'dev', 'eth0');
  const records = [h1, h2].flatMap(({ ip }, index) => [`apps NS ns${index + 1}.apps`, `ns${index + 1}.apps A ${ip}`]);
  records.push(`_acme-challenge.shop CNAME _acme-challenge.${OWN}.`);
  const script = [process.execPath, join(import.meta.dirname, 'serve-dns-01.ts'), address, knotAddress, ...records];
  outside = spawnInCluster(cluster, 'exec', 'registry', '--', ...script);
  outside.stderr.pipe(process.stderr);
  servers = JSON.parse((await once(createInterface(outside.stdout), 'line'))[0]);
  await run('tee /etc/resolv.conf', `nameserver ${address}\n`);
  await run('tee /run/acme.pem', servers.caPem);
  await run(`curl -fsS --noproxy * --cacert /run/acme.pem -o ${ROOT} ${servers.rootUrl}`);
  await h1.api('PATCH', '/v1/stacks/shop', { body: {} });
  await deployed(h1, 'shop/web');
}, 600_000);

afterAll(async () => {
  outside?.stdin.end();
  await cluster?.down();
});

it("gets wildcard certificates through the mesh's own DNS, RFC 2136 and a CNAME", async () => {
  await enableAcme(servers.directory);
  expect(await run(`shoal route add shop/web *.wiki.${UPDATED}:80`)).toContain('needs a DNS zone');
  await run(`shoal dns set ${OWN} --name-server h1 --name-server h2`);
  const connect = `shoal dns set ${UPDATED} --server ${knotAddress} --key-name shoal --tsig-secret-file -`;
  await run(connect, servers.secret);
  for (const route of ['80', `wiki.${UPDATED}:80`, '*.shop.example.com:80'])
    await run(`shoal route add shop/web ${route}`);
  await issued(4);
  await expect.poll(serials, patiently).toEqual(Array(8).fill(expect.stringMatching(/^Serial/)));
  expect(await run('shoal cert ls')).toMatch(/web-shop\S+ +mesh-ca .* standby/);
}, 400_000);

it('renews them after the agents have restarted, and leaves no TXT record behind', async () => {
  const before = await serials();
  for (const host of cluster.hosts) {
    await host.stop('agent');
    await host.start('agent');
  }
  expect(await serials()).toEqual(before);
  // No certificate is renewed within an hour, unless the URL of the directory changes.
  await enableAcme(`${servers.directory}?again`);
  const notRenewed = async () => (await serials()).filter((each) => before.includes(each) || !/^Serial/.test(each));
  await expect.poll(notRenewed, { ...patiently, interval: 5_000 }).toEqual([]);
  await issued(4);
  const textAt = (server: string, name: string) => run(`dig +short @${server} _acme-challenge.${name} TXT`);
  await expect.poll(() => textAt(knotAddress, `wiki.${UPDATED}`), { ...patiently, timeout: 240_000 }).toBe('');
  await expect.poll(() => textAt(cluster.host(2).ip, OWN), patiently).toBe('');
}, 400_000);
