import assert from 'node:assert/strict';
import { globSync, readFileSync, statSync } from 'node:fs';
import { appendFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type Answers, Machine } from '../../cluster/fleet/install/machine.ts';
import { gettingStartedWithoutSsh } from '../../framework/guide.ts';
import { type ClusterOptions, RealCluster } from '../../framework/real-cluster.ts';
import { startOutside } from './outside.ts';

export const SHOP = 'shop.example.com';
const MEMBERS = ['h1', 'h2', 'h3'];

/** Reads the user's repository: the web app that all guides share, and the files in `folder`. */
export function readShop(folder: string): Record<string, string> {
  const entries = [join(import.meta.dirname, 'shop'), folder].flatMap((cwd) =>
    globSync('**', { cwd })
      .filter((file) => statSync(join(cwd, file)).isFile())
      .map((file) => [file, readFileSync(join(cwd, file), 'utf8')] as const),
  );
  return Object.fromEntries(entries);
}

/** Finds the line that `shoal host add` prints for the new machine. */
export const joinLineOf = (output: string): string | undefined => /^.*curl .*(?=\n)/m.exec(output)?.[0].trim();

export type Site = Awaited<ReturnType<typeof startSite>>;

export interface SiteOptions extends Pick<ClusterOptions, 'purpose' | 'hosts' | 'nat'> {
  /** The stand-ins that the outside registry serves. */
  readonly images: readonly string[];
  /** The first commit of the user's repository. */
  readonly files: Readonly<Record<string, string>>;
}

/** Creates bare machines, the world around them, and the user's repository. The shop's name leads to the first three machines. */
export async function startSite({ images, files, ...options }: SiteOptions) {
  await using cleanup = new AsyncDisposableStack();
  const cluster = await RealCluster.up({ ...options, agents: false });
  cleanup.defer(() => cluster.down());
  const outside = cleanup.use(await startOutside(cluster, images));
  const { acme, bucket, smtp, gitea } = outside;
  const machines = new Map<string, Machine>();
  for (const [index, { name }] of cluster.hosts.entries()) {
    const machine = await Machine.of(cluster, index + 1, { isOnDisk: true });
    // The hosts trust these servers as they would trust public ones.
    const cas = [acme.caPem, bucket.caCertificate, smtp.settings.caPem];
    await appendFile(machine.path('/etc/ssl/certs/ca-certificates.crt'), `${cas.join('\n')}\n`);
    machines.set(name, machine);
  }
  const machine = (name: string) => machines.get(name) ?? assert.fail(`no machine ${name}`);
  const addressOf = (name: string) => cluster.host(Number(name.slice(1))).ip;

  const repository = await gitea.createRepository('shop');
  await gitea.api('PATCH', '/repos/team/shop', { private: false });
  await repository.push('main', files);
  outside.setRecords(MEMBERS.map((name) => [`${SHOP}.`, 'A', addressOf(name)]));

  /** The user's own values. Pebble stands in for Let's Encrypt. */
  const values: readonly (readonly [string | RegExp, string])[] = [
    ['https://git.example.com/shop.git', repository.url],
    ['s3:https://s3.example.com/backups/shoal', bucket.address],
    // Only this stand-in has the packages that high availability installs.
    ['--engine postgres', '$& --image postgres:15-bookworm'],
    ['KEY_ID', bucket.accessKeyId ?? ''],
    ['smtp.example.com', `${smtp.settings.host} --port ${smtp.settings.port}`],
    [/.* setting set acme .*/, `$& --directory ${acme.directory}`],
  ];
  const fill = (line: string) => values.reduce((text, [from, to]) => text.replace(from, to), line);

  const steps = gettingStartedWithoutSsh();
  /** Runs a step of the getting-started guide on the first machine. */
  const getStarted = async (number: number) => {
    let output = '';
    for (const line of steps[number - 1] ?? []) output += await machine('h1').shPivoted(fill(line));
    return output;
  };

  const started = cleanup.move();
  /** The hosts that have power. The user works on the first. */
  const live = [...MEMBERS];
  const current = () => machine(live[0] ?? assert.fail('no host has power'));
  return {
    ...outside,
    repository,
    live,
    machine,
    addressOf,
    getStarted,
    /** Takes the first three machines through the first two steps of the getting-started guide. */
    async installShoal(): Promise<void> {
      await getStarted(1);
      await machine('h1').sh('shoal image upstream set docker.io --url http://registry.test:5000');
      for (const name of MEMBERS.slice(1))
        await machine(name).shPivoted(joinLineOf(await getStarted(2)) ?? assert.fail('no line to paste'));
    },
    /** Types a command of the guide, with the user's own values. */
    type: (line: string, answers?: Answers) => current().type(fill(line), answers),
    /** Runs a command that is not in the guide, to check a result. It must not change anything. */
    inspect: (line: string) => current().sh(line),
    async cutPower(name: string): Promise<void> {
      if (live.includes(name)) live.splice(live.indexOf(name), 1);
      await cluster.script('off', name);
    },
    async restorePower(name: string): Promise<void> {
      await machine(name).boot();
      live.push(name);
    },
    [Symbol.asyncDispose]: () => started.disposeAsync(),
  };
}
