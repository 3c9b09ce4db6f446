import { selectApplications } from '../../../test/apps/applications/index.ts';
import { adopt, pullWithoutShoal, succeed } from '../../../test/apps/docker-compose.ts';
import { createSite, eventually, imagesOf, Project } from '../../../test/apps/project.ts';
import { RealCluster } from '../../../test/framework/real-cluster.ts';
import { waitUntilAllAlive } from './agent-process.ts';
import { median, round, runs, table, waitForIdle } from './results.ts';

const PROBE_PAUSE_MS = 100;

/** Probes an application during a command and until it serves again. Returns the longest time between two probes that passed. */
async function downtimeMsOf(project: Project, command: () => Promise<unknown>): Promise<number> {
  const serves = () => eventually('the application', () => project.application.probe(project), PROBE_PAUSE_MS);
  await serves();
  await waitForIdle();
  let [hasEnded, passedAtMs, longestMs] = [false, performance.now(), 0];
  const probe = async () => {
    for (let isLast = false; !isLast; passedAtMs = performance.now()) {
      isLast = hasEnded;
      await new Promise((resolve) => setTimeout(resolve, PROBE_PAUSE_MS));
      await serves();
      longestMs = Math.max(longestMs, performance.now() - passedAtMs);
    }
  };
  const end = () => {
    hasEnded = true;
  };
  await Promise.all([probe(), command().finally(end)]);
  return round(longestMs);
}

async function compare(project: Project, dockerCompose: string) {
  const [restartsMs, adoptionsMs]: [number[], number[]] = [[], []];
  await succeed(project, dockerCompose, 'up', '--detach');
  for (let pair = 0; pair < runs(3); pair++) {
    restartsMs.push(await downtimeMsOf(project, () => succeed(project, dockerCompose, 'restart')));
    adoptionsMs.push(await downtimeMsOf(project, () => adopt(project)));
    await succeed(project, 'shoal', 'adopt', '--undo', project.application.name, '--yes');
  }
  await succeed(project, dockerCompose, 'down', '--volumes', '--timeout', '0');
  const restartMs = median(restartsMs);
  return { adoptMs: median(adoptionsMs), restartMs, targetMs: round(1.5 * restartMs + 3_000) };
}

/** Measures how long each application of `test/apps` does not serve during `shoal adopt`, and during `restart` of the program `dockerCompose`. */
export async function measureAdoptions(dockerCompose: string) {
  const applications = selectApplications(process.env.BENCH_APPS ?? 'all').selected.filter((each) => !each.needsSwarm);
  const cluster = await RealCluster.up({ purpose: 'b', hosts: 2, memory: '4g' });
  try {
    await waitUntilAllAlive(cluster.hosts);
    const images = await imagesOf(applications);
    const site = await createSite(cluster, images);
    await pullWithoutShoal(cluster, cluster.host(1), images);
    const results: Record<string, Awaited<ReturnType<typeof compare>>> = {};
    for (const application of applications) {
      results[application.name] = await compare(await Project.create(site, application), dockerCompose);
      console.error(application.name, JSON.stringify(results[application.name]));
    }
    table('downtime', results);
    return results;
  } finally {
    await cluster.down();
  }
}
