import { checkOldWriters } from './checks/adoptions.ts';
import { ContainerWatch } from './checks/containers.ts';
import { checkEmptyMesh } from './checks/exports.ts';
import { watchMixedVersions } from './checks/mixed-versions.ts';
import { watchOutages, watchProblemList } from './checks/problems.ts';
import { browseAsGuest, browseAsOutsider, checkLog } from './checks/responses.ts';
import { RIGHTS_LOOK_MS } from './checks/rights.ts';
import { watchQuietStacks } from './checks/settled.ts';
import { Visitors } from './checks/visitors.ts';
import { cleanUp } from './clean-up.ts';
import { heal } from './heal.ts';
import { Journal, type JournalOptions, type Outcome } from './journal.ts';
import type { Layout } from './layout.ts';
import { Run } from './run.ts';
import type { Scenario, Step } from './scenario.ts';
import { playSteps } from './take-step.ts';
import { AMD64, DOMAIN, PRIVATE_REPOSITORY, REPOSITORY, TARGET } from './test-app.ts';
import { createUsers, enrolUsers } from './users.ts';
import type { ImageVariant, Witness, World } from './world.ts';

const LOOK_MS = 1_000;
const BROWSE_MS = 40_000;
/** The share of the simulated runs whose export is applied to an empty mesh. */
const REPRODUCED_SHARE = 0.3;

/** Runs a scenario in a new world: the steps with their faults, then the heal phase, and then the clean-up. */
export async function play(
  { layout, steps }: Scenario,
  startWorld: (layout: Layout, witness: Witness) => Promise<World>,
  options: JournalOptions = {},
  isWorldCheap = false,
): Promise<Outcome> {
  const journal = new Journal(options);
  options.onProgress?.(journal.outcome());
  let run: Run | undefined;
  const witness: Witness = {
    log: (host, level, text) => checkLog(journal, host, level, text),
    defect: (kind, detail) => journal.fail('no defect', kind, detail),
    reboots: (host) => (run === undefined ? () => {} : expectReboot(run, host)),
  };
  const reportException = (error: Error) =>
    journal.fail('no defect', 'exception in the test', error.stack ?? String(error));
  // A real world reads the agents' logs when it is disposed of.
  {
    await using world = await startWorld(layout, witness);
    run = new Run(world, layout, journal);
    await Promise.race([journal.failed, playPhases(run, steps, options).catch(reportException)]);
  }
  const { exported, headFiles, dice } = run;
  if (
    isWorldCheap &&
    exported &&
    // Files cannot create hosts.
    run.joined.size === 0 &&
    !journal.outcome().failure &&
    dice.chance('reproduces its export', REPRODUCED_SHARE)
  ) {
    const { durationMs } = journal.outcome();
    journal.elapsedMs = () => durationMs;
    journal.phase = 'heal';
    await using world = await startWorld(layout, witness);
    run = new Run(world, layout, journal);
    await Promise.race([journal.failed, reproduce(run, exported, headFiles).catch(reportException)]);
  }
  return journal.outcome();
}

/** Gives an empty mesh what no export has, and then applies one. */
async function reproduce(run: Run, exported: NonNullable<Run['exported']>, headFiles: Run['headFiles']): Promise<void> {
  run.journal.say('the export is applied to an empty mesh');
  await pushTestApp(run);
  if (run.layout.features.includes('teams')) await createUsers(run);
  for (const [repository, files] of headFiles) run.commit(repository, files);
  await run.world.sleep(LOOK_MS);
  await checkEmptyMesh(run, exported);
}

async function pushTestApp({ world, layout }: Run): Promise<void> {
  const push = async (repository: string, tag: string, variant?: ImageVariant) => {
    if (!(await world.pushImage('h1', world.adminToken, repository, tag, variant)))
      throw new Error(`cannot push ${repository}`);
  };
  for (const tag of ['1', '2']) await push(REPOSITORY, tag);
  if (layout.features.includes('grants')) await push(PRIVATE_REPOSITORY, '1');
  if (layout.features.includes('placement')) await push(REPOSITORY, AMD64, { name: AMD64, architecture: AMD64 });
}

async function playPhases(run: Run, steps: readonly Step[], { lastPhase, onProgress }: JournalOptions): Promise<void> {
  const { world, journal, mesh, rights } = run;
  await prepare(run);
  // The first step then meets a mesh that is known to be settled.
  await mesh.look(run.admin());
  const emptyCatalog = world.catalogKeys('h1');
  const startMs = world.nowMs();
  journal.elapsedMs = () => world.nowMs() - startMs;
  const containers = new ContainerWatch(run);
  const visitors = new Visitors(run);
  const repeat = async (periodMs: number, work: () => Promise<void>): Promise<never> => {
    for (;;) await work().then(() => world.sleep(periodMs * run.slowness));
  };
  const watchRights = () => [
    repeat(LOOK_MS / 2, () => rights.lookAtContainers()),
    ...run.members.map((host) => repeat(RIGHTS_LOOK_MS, () => rights.lookThrough(host))),
  ];
  const watching = Promise.all([
    repeat(LOOK_MS, () => mesh.look(run.admin())),
    repeat(LOOK_MS / 2, () => containers.look().then(() => checkOldWriters(run))),
    repeat(LOOK_MS * 3, () => visitors.findTargets()),
    repeat(LOOK_MS / 2, () => visitors.write()),
    repeat(LOOK_MS * 5, async () => onProgress?.(journal.outcome())),
    repeat(BROWSE_MS, () => browseAsOutsider(run)),
    repeat(BROWSE_MS, () => browseAsGuest(run)),
    repeat(LOOK_MS * 2, watchMixedVersions(run)),
    repeat(LOOK_MS * 5, () => run.replicaStates.look()),
    repeat(LOOK_MS * 10, watchQuietStacks(run)),
    repeat(LOOK_MS * 8, watchOutages(run, visitors)),
    repeat(LOOK_MS * 10, watchProblemList(run)),
    ...(run.layout.features.includes('teams') ? watchRights() : []),
  ]);
  const playing = async () => {
    await playSteps(run, steps);
    journal.say('all faults have ended');
    // Some failures of the fault phase show only when the mesh has recovered.
    await world.sleep(LOOK_MS);
    while (!mesh.isHealthySince(world.nowMs() - 2 * LOOK_MS)) await world.sleep(LOOK_MS);
    if (lastPhase === 'faults') return;
    journal.phase = 'heal';
    if (!(await heal(run, visitors)) || lastPhase === 'heal') return;
    if (run.layout.endsAfterHeal && lastPhase === undefined) return;
    journal.phase = 'clean-up';
    await cleanUp(run, emptyCatalog);
  };
  await Promise.race([watching, playing()]);
}

async function prepare(run: Run): Promise<void> {
  const { world, layout } = run;
  await run.require('putIngress', { body: { domain: DOMAIN } });
  await run.require('putNamespace', { params: { namespace: 'base' }, body: { isPublic: true } });
  await pushTestApp(run);
  if (layout.features.includes('teams')) await enrolUsers(run);
  if (layout.features.includes('targets'))
    await run.require('putBackupTarget', { params: { name: TARGET }, body: world.backupTarget });
  await world.sleep(LOOK_MS);
}

function expectReboot({ mesh, permits, world, journal, faulty }: Run, host: string): () => void {
  journal.say(`${host} reboots`);
  permits.open('stop', `@${host}`, world.nowMs());
  faulty.add(host);
  const ended = mesh.beginFault();
  return () => {
    faulty.delete(host);
    ended();
  };
}
