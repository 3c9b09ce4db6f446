import { rm } from 'node:fs/promises';
import type { Application } from '../../../test/apps/application.ts';
import { selectApplications } from '../../../test/apps/applications/index.ts';
import { createSite, eventually, imagesOf, Project, type Site } from '../../../test/apps/project.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import { RealHost } from '../../../test/framework/real-host.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { type RowId, rows } from './page/rows.ts';
import { median, recordFigure, round, runs, table, waitForIdle } from './results.ts';

const REGISTRY = '127.0.0.1:5000';
const PROBE_PAUSE_MS = 100;

/** A tool that starts and removes a project. */
interface Tool {
  readonly site: Site;
  up(project: Project): Promise<unknown>;
  down(project: Project): Promise<unknown>;
}

async function run(project: Project, ...command: string[]): Promise<void> {
  const { exitCode, err } = await project.run(...command);
  // `docker-compose up --wait` fails if it sees that a migration has finished. The probe then waits for the rest.
  if (exitCode !== 0 && !err.trim().endsWith('exited (0)'))
    throw new Error(`${command.join(' ')} exited with ${exitCode}: ${err}`);
}

/** Adds a host without Shoal, on which port 80 is free. It reaches the external registry at `REGISTRY`. */
async function addPlainHost(cluster: RealCluster): Promise<RealHost> {
  await cluster.script('up', '4', '--no-agent');
  const host = await RealHost.of('h4', (args) => cluster.script(...args));
  const registry = (await cluster.script('ip', 'registry')).trim();
  await host.spawnInNetwork('socat', '-b', '262144', 'TCP-LISTEN:5000,fork,bind=127.0.0.1', `TCP:${registry}:5000`);
  return host;
}

async function pullEverywhere(image: string, meshHosts: readonly RealHost[], plainHost: RealHost): Promise<void> {
  const upstream = image.startsWith('quay.io/') ? 'quay.io' : 'docker.io';
  const path = image.includes('/') ? image.replace(`${upstream}/`, '') : `library/${image}`;
  await Promise.all(meshHosts.map((host) => host.exec('docker', 'pull', `${REGISTRY}/${upstream}/${path}`)));
  await plainHost.exec('docker', 'pull', `${REGISTRY}/${path}`);
  await plainHost.exec('docker', 'tag', `${REGISTRY}/${path}`, image);
}

async function measure(tool: Tool, application: Application) {
  const project = await Project.create(tool.site, application);
  await waitForIdle();
  const startMs = performance.now();
  const elapsedMs = () => round(performance.now() - startMs);
  // The two commands wait for different things, so the probe does not wait for them.
  const [commandMs, worksMs] = await Promise.all([
    tool.up(project).then(elapsedMs),
    eventually(`${application.name} to serve`, () => application.probe(project), PROBE_PAUSE_MS).then(elapsedMs),
  ]);
  await tool.down(project);
  await rm(project.folder, { recursive: true });
  return { commandMs, worksMs };
}

async function compare(shoal: Tool, compose: Tool, application: Application) {
  const pairs = [];
  for (let pair = 0; pair < runs(3); pair++)
    pairs.push({ shoal: await measure(shoal, application), compose: await measure(compose, application) });
  const ofShoal = pairs.map((pair) => pair.shoal.worksMs);
  const ofCompose = pairs.map((pair) => pair.compose.worksMs);
  if (application.name in rows) recordFigure(application.name as RowId, ofShoal, ofCompose);
  const shoalMs = median(ofShoal);
  const composeMs = median(ofCompose);
  return {
    shoalMs,
    composeMs,
    ratio: round(shoalMs / composeMs, 2),
    shoalCommandMs: median(pairs.map((pair) => pair.shoal.commandMs)),
    composeCommandMs: median(pairs.map((pair) => pair.compose.commandMs)),
  };
}

/**
 * Measures each application of `test/apps` from the command until the application's probe passes: `shoal up` on
 * three hosts, and `up --wait` of the program `dockerCompose` on a fourth. Every engine has the images, and all volumes are new.
 * One unmeasured deploy warms up each tool.
 */
export async function measureApplications(dockerCompose: string) {
  const { selected, leftOut } = selectApplications(process.env.BENCH_APPS ?? 'all');
  for (const { name } of leftOut) console.error(`left out ${name}: its image needs micromamba`);
  const applications = selected.filter(({ needsSwarm }) => !needsSwarm);
  const warmUp = applications.at(-1);
  if (warmUp === undefined) throw new Error('BENCH_APPS names no application that Docker Compose can run here');

  await using cleanup = new AsyncDisposableStack();
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 3, memory: '4g' });
  cleanup.defer(() => cluster.down());
  await waitUntilAllAlive(cluster.hosts);
  const images = await imagesOf(applications);
  const site = await createSite(cluster, images);
  const plainHost = cleanup.adopt(await addPlainHost(cluster), (host) => host.close());
  for (const image of images) await pullEverywhere(image, site.hosts, plainHost);

  const shoal: Tool = {
    site,
    up: (project) => project.deploy(),
    down: (project) => run(project, 'shoal', 'stack', 'rm', project.application.name, '--purge', '--volumes', '--yes'),
  };
  const compose: Tool = {
    site: { ...site, hosts: [plainHost] },
    up: (project) => run(project, dockerCompose, 'up', '--wait'),
    down: (project) => run(project, dockerCompose, 'down', '--volumes', '--timeout', '0'),
  };
  for (const tool of [shoal, compose]) await measure(tool, warmUp);
  const results: Record<string, Awaited<ReturnType<typeof compare>>> = {};
  for (const application of applications) {
    results[application.name] = await compare(shoal, compose, application);
    console.error(application.name, JSON.stringify(results[application.name]));
  }
  table('until it works', results);
  return results;
}
