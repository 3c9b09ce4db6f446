import assert from 'node:assert/strict';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { RealCluster, runInCluster } from '../framework/real-cluster.ts';
import type { RealHost } from '../framework/real-host.ts';
import type { Application, DataCheck } from './application.ts';
import { selectApplications } from './applications/index.ts';
import { adopt, pullWithoutShoal, succeed } from './docker-compose.ts';
import { selectedOf } from './groups.ts';
import { type Container, createSite, eventually, IMAGE, imagesOf, Project } from './project.ts';

/** If set, Docker Compose starts the applications, and Shoal adopts them from their `files` or from their `containers`. */
const adoptsFrom = process.env.SHOAL_APPS_ADOPT;
const NEW_TAG_SUFFIX = '-r1';

// Each file of this level has a process of its own.
let selected: readonly Application[];
let cluster: RealCluster;
/** The applications that have passed all tests so far, each with the checks of all that it has stored. */
const passing = new Map<Application, { readonly project: Project; readonly checks: DataCheck[] }>();

/** Defines the tests of some applications. They share one cluster, and go through each step together. See README.md. */
export function testApplications(names: readonly string[]): void {
  const { selected: named, leftOut } = selectApplications(selectedOf(names).join(','));
  selected = named.filter(({ needsSwarm }) => !(adoptsFrom && needsSwarm));
  for (const { name } of leftOut) it.todo(`the application ${name}: its image needs micromamba`);
  beforeAll(startCluster);
  afterAll(() => cluster?.down());
  describeStart();
  describeDeploys();
  describeFaults();
  describeOwnCases();
}

async function startCluster(): Promise<void> {
  cluster = await RealCluster.up({ purpose: 'a', hosts: 3, memory: '4g' });
  const images = await imagesOf(selected);
  const site = await createSite(cluster, [...images, ...images.map((image) => image + NEW_TAG_SUFFIX)]);
  if (adoptsFrom) await pullWithoutShoal(cluster, cluster.host(1), images);
  for (const application of selected)
    passing.set(application, { project: await Project.create(site, application), checks: [] });
}

const waitUntilServing = (project: Project) =>
  eventually(`${project.application.name} to serve`, () => project.application.probe(project));

/** Defines a test that runs `action`. The application must then serve, have all its earlier data, and store more. */
function step(application: Application, title: string, action?: (project: Project) => Promise<void>): void {
  it(title, { concurrent: title === application.name }, async ({ skip }) => {
    const { project, checks } = passing.get(application) ?? skip('an earlier test of this application failed');
    try {
      await action?.(project);
      await waitUntilServing(project);
      for (const [index, check] of checks.entries()) await eventually(`the data of step ${index + 1}`, check);
      const check = await application.store(project, `step${checks.length + 1}`);
      await eventually('the new data', check);
      checks.push(check);
    } catch (error) {
      passing.delete(application);
      for (const command of [['ps'], ['logs', '--tail', '30']]) {
        const { out, err } = await project.run('shoal', 'stack', ...command, application.name);
        console.error(out + err);
      }
      throw error;
    }
  });
}

function stepOfEach(action?: (project: Project) => Promise<void>): void {
  for (const application of selected) step(application, application.name, action);
}

async function shoal(...args: string[]): Promise<void> {
  const { exitCode, out, err } = await runInCluster(cluster, 'h1', ['shoal', ...args]);
  assert.equal(exitCode, 0, `shoal ${args.join(' ')} failed:\n${out}${err}`);
}

/** Returns a function for each service with data, which lists its running containers. */
const dataServices = () =>
  [...passing.values()].flatMap(({ project }) =>
    project.application.dataServices.map((name) => () => project.containers(name)),
  );

/** Finds the host that runs the most of these services, and those that it runs. */
async function busiestHost(services: Iterable<() => Promise<Container[]>>) {
  const placed = await Promise.all([...services].map(async (list) => ({ list, containers: await list() })));
  const [busiest] = cluster.hosts
    .map((host) => ({
      host,
      held: placed.filter(({ containers }) => isAnyOn(host, containers)).map(({ list }) => list),
    }))
    .sort((a, b) => b.held.length - a.held.length);
  assert(busiest?.held.length, 'a service with data is not running');
  return busiest;
}

const isAnyOn = (host: RealHost, containers: readonly Container[]) =>
  containers.some((container) => container.host === host);

/** Waits until each of the observers reports that status for the hosts. */
const waitForStatus = (status: string, hosts: readonly RealHost[], observers: readonly RealHost[]) =>
  eventually(`hosts to be ${status}`, async () => {
    for (const observer of observers)
      for (const { name } of hosts) assert.equal((await observer.api('GET', `/v1/hosts/${name}`)).body.status, status);
  });

async function powerOn(hosts: readonly RealHost[]): Promise<void> {
  await Promise.all(hosts.map(({ name }) => cluster.script('on', name)));
  await waitForStatus('alive', cluster.hosts, cluster.hosts);
}

function describeStart(): void {
  describe(adoptsFrom ? 'runs with Docker Compose' : 'comes up and does its job', () => {
    stepOfEach(async (project) => {
      project.runsEverywhere = !adoptsFrom;
      await (adoptsFrom ? succeed(project, 'docker-compose', 'up', '--detach') : project.deploy());
      await waitUntilServing(project);
      await project.application.setUp?.(project);
    });
  });

  if (adoptsFrom === 'files')
    describe('is adopted from its files', () => {
      stepOfEach(async (project) => {
        assert.match(await adopt(project), /from \S+compose\.yaml\n/);
        project.runsEverywhere = true;
      });
    });

  if (adoptsFrom === 'containers')
    describe('is adopted without its files', () => {
      stepOfEach(async (project) => {
        await succeed(project, 'mv', 'compose.yaml', 'lost');
        assert.match(await adopt(project), /from its containers/);
      });
    });

  if (adoptsFrom === 'containers')
    describe('keeps its data when its own files are deployed', () => {
      stepOfEach(async (project) => {
        await succeed(project, 'mv', 'lost', 'compose.yaml');
        await project.deploy('--yes');
        project.runsEverywhere = true;
      });
    });
}

function describeDeploys(): void {
  describe('keeps its containers and data through a redeploy', () => {
    stepOfEach(async (project) => {
      const ids = async () => (await project.containers()).map(({ id }) => id).sort();
      const before = await ids();
      await project.deploy();
      assert.deepEqual(await ids(), before);
    });
  });

  describe('keeps its data through an upgrade', () => {
    stepOfEach(async (project) => {
      await project.edit('compose.yaml', IMAGE, `$&${NEW_TAG_SUFFIX}`);
      await project.deploy();
      await eventually('the new images', async () => {
        for (const { service, tag } of await project.containers())
          assert(tag.endsWith(NEW_TAG_SUFFIX), `${service} has the tag ${tag}`);
      });
    });
  });
}

function describeFaults(): void {
  describe('keeps its data through a drain', () => {
    it('moves every service with data to another host', async () => {
      const unmoved = new Set(dataServices());
      while (unmoved.size > 0) {
        const { host, held } = await busiestHost(unmoved);
        await shoal('host', 'drain', host.name, '--move-volumes', '--wait');
        for (const list of held) {
          assert(!isAnyOn(host, await list()), `${host.name} still runs a service with data`);
          unmoved.delete(list);
        }
        await shoal('host', 'uncordon', host.name);
      }
    });
    stepOfEach();
  });

  describe('keeps its data through a power cut of one host', () => {
    it('boots the host with the most data again after the others have declared it dead', async () => {
      const { host } = await busiestHost(dataServices());
      await cluster.script('off', host.name);
      await waitForStatus(
        'dead',
        [host],
        cluster.hosts.filter((other) => other !== host),
      );
      await powerOn([host]);
    });
    stepOfEach();
  });

  describe('keeps its data through a power cut of all hosts', () => {
    it('forms the mesh again', async () => {
      await Promise.all(cluster.hosts.map(({ name }) => cluster.script('off', name)));
      await powerOn(cluster.hosts);
    });
    stepOfEach();
  });
}

function describeOwnCases(): void {
  for (const application of selected.toSorted((a, b) => Number(a.cutsPower ?? 0) - Number(b.cutsPower ?? 0))) {
    const { name, cases, cutsPower } = application;
    // Several cases edit a mounted directory and deploy it, which copies nothing to an adopted one.
    if (cases === undefined || adoptsFrom) continue;
    describe(name, { concurrent: !cutsPower }, () => {
      for (const [title, action] of Object.entries(cases)) step(application, title, action);
    });
  }
}
