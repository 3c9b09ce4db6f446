import { type ChildProcess, execFile, spawn } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { promisify } from 'node:util';
import { deployed, pathOf } from './deploys.ts';
import { type RealCluster, runInCluster } from './real-cluster.ts';
import { waitFor } from './wait.ts';

const PARENT = 'example.test';
const ZONE = `apps.${PARENT}`;
/** The name of an app that has a replica on two hosts. */
export const SITE = `web.${ZONE}`;
export const RESOLVER = '127.0.0.1';
const REGISTRAR = '127.0.0.2';

/** A zone that a mesh serves, and a machine outside the mesh with Knot as the parent zone and Unbound as the visitors' resolver. */
export class DelegatedDnsZone implements Disposable {
  readonly #enter: readonly string[];
  readonly #folder = mkdtempSync(join(tmpdir(), 'shoal-zone-'));
  readonly #children: ChildProcess[] = [];

  private constructor(pid: string) {
    this.#enter = ['--target', pid, '--net', '--'];
  }

  /** Makes all hosts name servers, so the cluster can have at most three. */
  static async create(cluster: RealCluster): Promise<DelegatedDnsZone> {
    const h1 = cluster.host(1);
    await cluster.script('registry');
    await h1.api('PATCH', '/v1/stacks/site', { body: {} });
    await deployed(h1, 'site/web', { replicas: 2, spec: { health: { tcp: { port: 80 } } } });
    await h1.api('POST', `${pathOf('site/web')}/routes`, { body: { host: SITE, targetPort: 80 } });
    const { out, err } = await runInCluster(cluster, h1.name, ['shoal', 'dns', 'set', ZONE]);
    const zone = new DelegatedDnsZone((await cluster.script('pid', 'registry')).trim());
    try {
      const all = cluster.hosts.map(({ ip }) => ip);
      for (const server of all) await zone.waitForAnswer(server, all);
      await zone.#delegate(h1.ip);
      await zone.waitForAnswer(RESOLVER, all);
      return zone;
    } catch (error) {
      zone[Symbol.dispose]();
      throw new Error(`the zone is not served. The command printed:\n${out}${err}`, { cause: error });
    }
  }

  /** Runs a program on the visitors' machine. */
  async run(...command: string[]): Promise<string> {
    return (await promisify(execFile)('nsenter', [...this.#enter, ...command])).stdout.trim();
  }

  /** Returns the sorted records that a server gives. @throws Error if it does not respond */
  async lookUp(server: string, type = 'A', name = SITE): Promise<string[]> {
    const output = await this.run('dig', `@${server}`, '+short', '+time=3', '+tries=1', name, type);
    return output.split('\n').filter(Boolean).sort();
  }

  async waitForAnswer(server: string, addresses: readonly string[], type = 'A'): Promise<void> {
    const isWanted = async () => {
      const found = await this.lookUp(server, type);
      if (found.join() !== addresses.toSorted().join()) throw new Error(`it answers with ${found}`);
      return true;
    };
    await waitFor(`${server} to answer with ${addresses}`, isWanted, 90_000);
  }

  /** Starts a visitor. `results` gets a line for each of its requests. */
  visit() {
    const results: string[] = [];
    const child = this.#start(process.execPath, join(import.meta.dirname, 'dns-visitor.ts'), SITE);
    createInterface(child.stdout).on('line', (line) => results.push(line));
    return {
      results,
      failures: () => results.filter((line) => !line.startsWith('ok ')),
      /** Waits until an address serves another request. */
      reaches(address: string) {
        const from = results.length;
        return waitFor(`a visit to ${address}`, () => results.includes(`ok ${address}`, from), 120_000);
      },
      [Symbol.dispose]: () => void child.kill(),
    };
  }

  [Symbol.dispose](): void {
    // Knot would write to the folder while it stops.
    for (const child of this.#children) child.kill('SIGKILL');
    rmSync(this.#folder, { recursive: true, force: true });
  }

  #start(...command: string[]) {
    const args = ['--pdeathsig', 'KILL', 'nsenter', ...this.#enter, ...command];
    const child = spawn('setpriv', args, { stdio: ['ignore', 'pipe', 'inherit'] });
    this.#children.push(child);
    return child;
  }

  async #delegate(nameServer: string): Promise<void> {
    const write = (name: string, lines: readonly string[]): string => {
      writeFileSync(join(this.#folder, name), `${lines.join('\n')}\n`);
      return join(this.#folder, name);
    };
    const records = ['$TTL 3600', '@ SOA ns hostmaster 1 3600 600 86400 60', '@ NS ns', `ns A ${REGISTRAR}`];
    for (const name of await this.lookUp(nameServer, 'NS', ZONE))
      records.push(`${ZONE}. NS ${name}`, `${name} A ${await this.lookUp(nameServer, 'A', name)}`);
    const knot = write('knot.conf', [
      `server:\n  listen: ${REGISTRAR}@53\n  rundir: ${this.#folder}`,
      `database:\n  storage: ${this.#folder}`,
      'log:\n  - target: stderr\n    any: error',
      `zone:\n  - domain: ${PARENT}\n    file: ${write('parent.zone', records)}`,
    ]);
    const unbound = write('unbound.conf', [
      `server: interface: ${RESOLVER} username: "" chroot: "" pidfile: "" use-syslog: no verbosity: 0 module-config: iterator`,
      'do-not-query-localhost: no local-zone: test. nodefault use-caps-for-id: yes',
      'qname-minimisation: yes qname-minimisation-strict: yes',
      `stub-zone: name: ${PARENT} stub-addr: ${REGISTRAR}`,
    ]);
    this.#start('/usr/sbin/knotd', '--config', knot);
    await waitFor('the parent zone', async () => (await this.lookUp(REGISTRAR, 'NS', PARENT)).length > 0);
    this.#start('/usr/sbin/unbound', '-d', '-c', unbound);
  }
}
