import type { ReplicaState } from '../../protocol/schemas/workloads/replica.ts';
import { intentOf, rollsOut, Turn } from './actions/action.ts';
import { deployCompose, pushCommit } from './actions/sources.ts';
import { checkExport } from './checks/exports.ts';
import { checkCollection } from './checks/images.ts';
import { readMeshBackups } from './checks/mesh-backups.ts';
import { restoreBackups } from './checks/restores.ts';
import { doubtsOfSettledMesh, statedReleases } from './checks/settled.ts';
import type { Visitors } from './checks/visitors.ts';
import { isAccepted, kindOf } from './client.ts';
import { countHistory } from './coverage.ts';
import { perform } from './perform.ts';
import type { Run } from './run.ts';
import { adminDoes, removeOldContainers, settle, uncordonHosts } from './settle.ts';
import { APART, appOf, CLUSTER, isTemporary, LAST_RELEASE_PREFIX, SECRET, SECRET_MARK } from './test-app.ts';
import { teams } from './users.ts';

/** Longer than the backoff of any controller. */
const CONVERGE_MS = 240_000;

/** Checks that the mesh comes right by itself once the faults have ended, and that it still works. Returns false if the run cannot go on. */
export async function heal(run: Run, visitors: Visitors): Promise<boolean> {
  // An operation may wait for a host that is cordoned, and a drain cordons its host until it has ended.
  for (let round = 0; round < 2; round++) {
    await removeObstacles(run);
    if (!(await settle(run))) return false;
  }
  await countHistory(run);
  await run.operations.checkResults();
  await run.ledger.checkVolumes();
  await resetLostVolumes(run);
  await startLateStopped(run);
  for (const [invariant, doubtOf] of Object.entries(doubtsOfSettledMesh))
    await run.eventually(invariant, CONVERGE_MS, () => doubtOf(run, visitors));
  if (!(await undeleteStacks(run)) || !(await checkCollection(run))) return false;
  await readMeshBackups(run);
  if (!(await restoreBackups(run, 3))) return false;
  for (const { name, hasSource, git, fork } of await run.admin().list('listStacks'))
    if ((hasSource || git) && !fork && !isTemporary(name) && !(await deployAgain(run, name, git !== undefined)))
      return false;
  await run.operations.checkResults();
  await run.ledger.checkVolumes();
  await checkExport(run);
  return true;
}

/** Undoes what users have done to keep replicas from running. */
async function removeObstacles(run: Run): Promise<void> {
  const admin = run.admin();
  await uncordonHosts(run);
  const apps = await admin.list('listApps');
  // The app that it avoids may be on every host by now.
  for (const { stack, name: app } of apps.filter(({ name }) => name === APART))
    await adminDoes(
      run,
      `app rm ${stack}/${app}`,
      'deleteApp',
      { params: { stack, app } },
      { stops: [`${stack}/${app}`] },
    );
  await removeOldContainers(run, (stack) => apps.every((app) => app.stack !== stack));
  for (const { name: host, labels } of await admin.list('listHosts')) {
    const request = { params: { cluster: CLUSTER, host } };
    if (Object.values(labels).includes(CLUSTER))
      await adminDoes(run, `host cluster set ${CLUSTER} --remove-host ${host}`, 'removeClusterHost', request);
  }
  for (const { team, containers, volumes } of await admin.list('listQuotas'))
    if (teams.some((name) => name === team) && (containers ?? volumes) !== undefined) {
      const request = { params: { team }, body: { containers: null, volumes: null } };
      await adminDoes(run, `team set ${team} --containers none --volumes none`, 'putQuota', request);
    }
  await startStopped(run);
}

async function startStopped(run: Run): Promise<void> {
  for (const { id: container, name, wanted } of await run.admin().list('listContainers'))
    if (wanted === 'stopped')
      await adminDoes(run, `container start ${name}`, 'actOnContainer', { params: { container, verb: 'start' } });
}

/** A stopped replica that has waited for a host or a volume only now gets a container that a user can start. */
async function startLateStopped(run: Run): Promise<void> {
  const deadlineMs = run.world.nowMs() + CONVERGE_MS;
  const isStopped = ({ is }: ReplicaState) => is === 'stopped';
  while (run.world.nowMs() < deadlineMs) {
    const apps = await run.admin().list('listApps', { query: { withReplicas: true } });
    if (!apps.some(({ replicaStates }) => replicaStates?.some(isStopped))) return;
    await startStopped(run);
    await run.world.sleep(5_000);
  }
}

/** Brings back about half of the stacks in the bin, which must then work like the others. The clean-up purges the rest. */
async function undeleteStacks(run: Run): Promise<boolean> {
  for (const { name: stack } of await run.admin().list('listStacks', { query: { bin: true } })) {
    if (!run.dice.chance(`undelete ${stack}`)) continue;
    const effects = { stops: [`${stack}/*`], starts: [`${stack}/*`] };
    await adminDoes(run, `stack undelete ${stack}`, 'undeleteStack', { params: { stack } }, effects);
    if (!(await settle(run))) return false;
    await resetLostVolumes(run);
  }
  return true;
}

/** A volume is lost if its host was removed, or if one side of a partition deleted it. Its replica waits for this command. */
async function resetLostVolumes(run: Run): Promise<void> {
  for (const { stack, name: volume, status, hostName = '' } of await run.admin().list('listVolumes')) {
    if (status !== 'missing' && !run.lost.has(hostName)) continue;
    const effects = { stops: [`${stack}/*`], discards: [`${stack}/*`] };
    await adminDoes(run, `volume reset ${stack}/${volume}`, 'resetVolume', { params: { stack, volume } }, effects);
    await settle(run);
  }
}

/** Pushes a release that works, and checks that it goes live. */
async function deployAgain(run: Run, stack: string, followsGit: boolean): Promise<boolean> {
  const { journal, layout, world } = run;
  const admin = run.admin();
  const params = { stack };
  if (layout.features.includes('secrets')) {
    const request = { params: { stack, secret: SECRET }, body: { value: SECRET_MARK } };
    // Through the host that plans the deploy, because another one may get the secret a moment later.
    await perform(run, admin, intentOf('setSecret', { command: `secret set ${stack}/${SECRET}`, request }));
  }
  const dice = run.dice.of(`last deploy of ${stack}`);
  const turn = new Turn(run, admin, dice, LAST_RELEASE_PREFIX + stack).withoutCrashes();
  const intent = await (followsGit ? pushCommit(turn, stack) : deployCompose(turn, stack));
  const reply = await perform(run, admin, intent);
  if (!isAccepted(reply)) {
    journal.fail('a push deploys', `refused ${kindOf(reply.problem ?? {})}`, `${stack}: ${reply.problem?.detail}`);
    return true;
  }
  await run.eventually('a push deploys', CONVERGE_MS * 2, async () => {
    const { git, deploy } = (await run.admin().get('getStack', { params })) ?? {};
    const { id, state, planDigest = '' } = git?.push ?? {};
    if (id !== undefined && state === 'waiting') {
      const request = { params: { stack, push: id }, body: { planDigest } };
      await adminDoes(run, `stack deploy ${stack} --yes`, 'confirmPush', request, rollsOut(stack));
    }
    const web = (await world.containers()).filter(
      (container) => container.isRunning && appOf(container) === `${stack}/web`,
    );
    // A user may have scaled it to 0.
    const isDeployed = web.length > 0 || (await statedReleases(run.admin(), stack)).get('web') === turn.release.name;
    if (isDeployed && web.every(({ release }) => release === turn.release.name)) return undefined;
    const [operation] = await run.admin().list('listOperations', { query: { stack, kind: 'stack-deploy' } });
    const cause = (followsGit ? (git?.problem ?? git?.push) : operation?.problem) ?? { detail: '' };
    return {
      kind: `${followsGit ? `push ${state}` : `deploy ${operation?.state}`} ${kindOf(cause)}`,
      detail: `${stack}/web runs ${web.map(({ release }) => release)} from deploy ${deploy?.number}: ${cause.detail}`,
    };
  });
  return settle(run);
}
