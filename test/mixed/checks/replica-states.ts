import { labelKeys } from '../../../agent/workloads/runtime/labels.ts';
import type { RouteName } from '../../../protocol/api-client.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { AppItem } from '../../../protocol/schemas/workloads/app.ts';
import type { Doubt, Run } from '../run.ts';
import { isCrashing, isTemporary } from '../test-app.ts';
import type { DockerContainer } from '../world.ts';

const INVARIANT = 'replica states are true';

/** The writes that move replicas, and so must not start one. Any other write may. */
const MOVES: readonly RouteName[] = [
  'changeHost',
  'drainHost',
  'cancelDrain',
  'rebalance',
  'rebootHosts',
  'removeHost',
  'moveVolume',
];

const isOf = ({ labels }: DockerContainer, appUid: string, replica: number): boolean =>
  labels[labelKeys.appUid] === appUid && labels[labelKeys.replica] === String(replica);

const wantsReplicas = ({ mode, state, sleep }: AppItem): boolean =>
  mode !== 'job' && mode !== 'cron' && state === 'active' && sleep === undefined;

/** Checks that each wanted replica has one state, that the states agree with the engines, and that a user's stop holds. */
export class ReplicaStateWatch {
  readonly #run: Run;
  /** The containers that users have stopped, since the last write that may start one. */
  #stopped: Container[] = [];
  #writes = 0;
  #last: string | undefined;

  constructor(run: Run) {
    this.#run = run;
  }

  /** Call it before each write. */
  noteWrite(route: RouteName, verb: unknown): void {
    if (MOVES.includes(route) || (route === 'actOnContainer' && verb !== 'start' && verb !== 'restart')) return;
    this.#writes += 1;
    this.#stopped = [];
  }

  /** Returns the function to call if the stop is accepted. Only a stop in a settled mesh is followed, because no other work can undo it. */
  expectStop(container: Container): () => void {
    const { mesh, world } = this.#run;
    const { isSettled } = mesh;
    const writes = this.#writes;
    const sentMs = world.nowMs();
    return () => {
      if (isSettled && writes === this.#writes && mesh.isHealthySince(sentMs)) this.#stopped.push(container);
    };
  }

  async look(): Promise<void> {
    const { mesh, world, journal, lost } = this.#run;
    const { epoch, isSettled } = mesh;
    const apps = await this.#run.admin().list('listApps', { query: { withReplicas: true } });
    const running = (await world.containers()).filter(({ isRunning, host }) => isRunning && !lost.has(host));
    for (const app of apps) this.#checkCount(app, isSettled && epoch === mesh.epoch);
    this.#checkStops(apps, running);
    const isJudged = isSettled && epoch === mesh.epoch;
    const [doubt] = isJudged ? apps.flatMap((app) => disagreementsOf(app, running)) : [];
    if (isJudged) journal.count('replica states compared');
    // A host reports a change a moment after its engine has made it.
    if (doubt !== undefined && `${epoch} ${doubt.detail}` === this.#last)
      journal.fail(INVARIANT, doubt.kind, doubt.detail);
    this.#last = doubt && `${epoch} ${doubt.detail}`;
  }

  #checkCount(app: AppItem, isSettled: boolean): void {
    const { stack, name, deployments, replicaStates = [], health } = app;
    // A stack that is stopped for a rename or a restore wants no replicas.
    if (!wantsReplicas(app) || (replicaStates.length === 0 && (!isSettled || health === 'stopped'))) return;
    for (const { cluster, version, replicas, ended, skipped = [] } of deployments) {
      const numbers = replicaStates.filter((each) => each.cluster === cluster).map(({ replica }) => replica);
      const finished = ended?.find((each) => each.version === version)?.finished ?? [];
      const isComplete = numbers.length >= replicas - finished.length && numbers.length <= replicas + skipped.length;
      if (isComplete && new Set(numbers).size === numbers.length) continue;
      this.#run.journal.fail(
        INVARIANT,
        'not one state each',
        `${stack}/${name} wants ${replicas}, and has states for [${numbers}]`,
      );
    }
  }

  #checkStops(apps: readonly AppItem[], running: readonly DockerContainer[]): void {
    const { journal } = this.#run;
    for (const { id, name, appUid, version, replica } of this.#stopped) {
      const app = apps.find(({ uid }) => uid === appUid);
      // Sleep and autoscaling take replicas away, and start them again, without a request.
      if (
        app === undefined ||
        !wantsReplicas(app) ||
        app.sleepAfterMs ||
        app.deployments.some(({ autoscale }) => autoscale)
      )
        continue;
      const state = app.replicaStates?.find((each) => each.replica === replica);
      if (state?.is === 'stopped' && state.containerId !== id) journal.count('stop outlives its container');
      const successor = running.find(
        (each) =>
          isOf(each, appUid, replica) &&
          each.labels[labelKeys.version] === String(version) &&
          each.labels[labelKeys.container] !== id,
      );
      if (successor !== undefined)
        journal.fail(INVARIANT, 'stopped replica runs', `${name} was stopped, and runs on ${successor.host}`);
    }
  }
}

function disagreementsOf(app: AppItem, running: readonly DockerContainer[]): Doubt[] {
  const { stack, name, uid, replicaStates = [] } = app;
  if (isTemporary(stack)) return [];
  return replicaStates.flatMap((state): Doubt | [] => {
    const own = running.filter((each) => isOf(each, uid, state.replica));
    const isStarting = state.is === 'starting' && own.every((each) => each.isStarting);
    if (isStarting || own.some(({ release }) => isCrashing(release))) return [];
    const runsAsSaid = own.some(({ labels }) => labels[labelKeys.container] === state.containerId);
    if (state.is === 'running' ? runsAsSaid : own.length === 0) return [];
    const detail = `${stack}/${name}/${state.replica} is ${JSON.stringify(state)}, and runs on [${own.map(({ host }) => host)}]`;
    return { kind: `said to be ${state.is}`, detail };
  });
}
