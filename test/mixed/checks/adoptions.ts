import type { Doubt, Run } from '../run.ts';

/** Fails if an old container and one of Shoal's run on the same volume. */
export async function checkOldWriters({ world, journal }: Run): Promise<void> {
  const containers = (await world.containers()).filter(({ isRunning }) => isRunning);
  for (const { host, isRunning, volume, project } of world.oldProjects?.list() ?? [])
    if (isRunning && containers.some((each) => each.host === host && each.volume === volume))
      journal.fail('adoptions are all or nothing', 'two writers', `${project} and its stack run on ${host}`);
}

/** Every old container runs, unless its adoption is listed. */
export async function oldProjectsRun(run: Run): Promise<Doubt | undefined> {
  const adopted = (await run.admin().list('listAdoptions')).map(({ project }) => project);
  const wrong = run.world.oldProjects
    ?.list()
    .find(({ host, project, isRunning }) => !run.lost.has(host) && isRunning === adopted.includes(project));
  return (
    wrong && { kind: wrong.isRunning ? 'old container runs' : 'old container stays stopped', detail: wrong.project }
  );
}
