import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { cp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { labelKeys } from '../../agent/workloads/runtime/labels.ts';
import { type CommandOutput, type RealCluster, runInCluster } from '../framework/real-cluster.ts';
import type { RealHost } from '../framework/real-host.ts';
import { waitFor } from '../framework/wait.ts';
import type { Application } from './application.ts';

const run = promisify(execFile);
const TIMEOUT_MS = 300_000;
const RETRY_PAUSE_MS = 1_000;
const STACKS = join(import.meta.dirname, 'stacks');
/** Matches each image reference in a Compose file. */
export const IMAGE = /(?<=image: )\S+/g;

/** Where the Compose files run. */
export interface Site {
  readonly cluster: RealCluster;
  /** Commands run on the first host, and clients connect to it. */
  readonly hosts: readonly [RealHost, ...RealHost[]];
  /** A process on a machine outside the mesh. Clients run in its network namespace. */
  readonly clientPid: string;
}

/** A running container, as its engine reports it. */
export interface Container {
  readonly id: string;
  readonly service: string;
  readonly host: RealHost;
  readonly tag: string;
}

/** Starts the external registry with the images, and makes it the upstream. */
export async function createSite(cluster: RealCluster, images: readonly string[]): Promise<Site> {
  await cluster.script('registry');
  await cluster.script('registry', 'push', ...images);
  for (const name of ['docker.io', 'quay.io'])
    await cluster.host(1).exec('shoal', 'image', 'upstream', 'set', name, '--url', 'http://registry.test:5000');
  const clientPid = (await cluster.script('pid', 'registry')).trim();
  return { cluster, hosts: [cluster.host(1), ...cluster.hosts.slice(1)], clientPid };
}

/** Lists the images that the applications' Compose files name. */
export async function imagesOf(applications: readonly Application[]): Promise<string[]> {
  const files = await Promise.all(applications.map(({ name }) => readFile(join(STACKS, name, 'compose.yaml'), 'utf8')));
  return [...new Set(files.flatMap((file) => file.match(IMAGE) ?? []))];
}

/** Repeats a check until it no longer throws. It pauses between attempts, because each starts programs. */
export async function eventually(what: string, check: () => Promise<unknown>, pauseMs = RETRY_PAUSE_MS): Promise<void> {
  const attempt = async () => {
    try {
      await check();
      return true;
    } catch (error) {
      await delay(pauseMs);
      throw error;
    }
  };
  await waitFor(what, attempt, TIMEOUT_MS);
}

/** A user's copy of an application's folder, and the containers that Shoal or Docker Compose has started from it. */
export class Project {
  readonly application: Application;
  readonly site: Site;
  readonly folder: string;
  /** The address at which clients reach published ports. */
  readonly address: string;
  /** When each deploy began. */
  readonly deployTimesMs: number[] = [];
  /** False while a global service runs only on the first host, as with Docker Compose. */
  runsEverywhere = true;

  private constructor(site: Site, application: Application) {
    this.application = application;
    this.site = site;
    this.folder = join(site.cluster.diskOf(site.hosts[0]), 'projects', application.name);
    this.address = site.hosts[0].ip;
  }

  static async create(site: Site, application: Application): Promise<Project> {
    const project = new Project(site, application);
    await cp(join(STACKS, application.name), project.folder, { recursive: true });
    // Containers have other users, and the checkout's modes depend on its owner's umask.
    await run('chmod', ['-R', 'a+rX', project.folder]);
    await application.prepare?.(project);
    return project;
  }

  /** Runs a command on the first host, in the project's folder. */
  run(...command: string[]): Promise<CommandOutput> {
    return runInCluster(this.site.cluster, this.site.hosts[0].name, ['env', '--chdir', this.folder, ...command]);
  }

  /** Runs `shoal up`, and returns its output. */
  async deploy(...flags: string[]): Promise<string> {
    const { route } = this.application;
    this.deployTimesMs.push(Date.now());
    const { exitCode, out, err } = await this.run(
      'shoal',
      'up',
      ...flags,
      ...(route === undefined ? [] : ['--route', route]),
    );
    assert.equal(exitCode, 0, `shoal up failed:\n${out}${err}`);
    return out + err;
  }

  write(file: string, content: string | Buffer): Promise<void> {
    return writeFile(join(this.folder, file), content);
  }

  read(file: string): Promise<string> {
    return readFile(join(this.folder, file), 'utf8');
  }

  async edit(file: string, pattern: string | RegExp, replacement: string): Promise<void> {
    const before = await this.read(file);
    const after = before.replace(pattern, replacement);
    assert.notEqual(after, before);
    await this.write(file, after);
  }

  /** Runs a program of this machine as a client outside the mesh, in the project's folder, and returns its output. */
  async client(...command: string[]): Promise<string> {
    // The caller's proxies and dotfiles must not affect the clients.
    const options = { cwd: this.folder, env: { PATH: process.env.PATH, HOME: this.folder }, timeout: TIMEOUT_MS };
    return (await run('nsenter', ['--target', this.site.clientPid, '--net', '--', ...command], options)).stdout.trim();
  }

  /** Runs curl as a client. Throws if the status is 400 or above. */
  curl(...args: string[]): Promise<string> {
    return this.client('curl', '--silent', '--show-error', '--fail-with-body', '--connect-timeout', '5', ...args);
  }

  /** Lists the running containers of the services whose names start with `prefix`. */
  async containers(prefix = ''): Promise<Container[]> {
    const lists = this.site.hosts.map(async (host) =>
      (await host.docker.listContainers()).flatMap(({ Id: id, Labels: labels }) => {
        const project = labels[labelKeys.stack] ?? labels['com.docker.compose.project'];
        const service = labels[labelKeys.app] ?? labels['com.docker.compose.service'] ?? '';
        const tag = labels['org.opencontainers.image.version'] ?? '';
        return project === this.application.name && service.startsWith(prefix) ? [{ id, service, host, tag }] : [];
      }),
    );
    return (await Promise.all(lists)).flat();
  }

  /** Runs a command in a container, or in any container of a service, and returns its output. */
  async exec(target: string | Container, ...command: string[]): Promise<string> {
    const [container] = typeof target === 'string' ? await this.containers(target) : [target];
    assert(container, `${target} has no running container`);
    const timeout = ['timeout', String(TIMEOUT_MS / 1_000)];
    return (await container.host.exec('docker', 'exec', container.id, ...timeout, ...command)).trim();
  }
}
