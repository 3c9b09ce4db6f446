import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { PowerVerb } from '../../../../protocol/schemas/stacks/stack-power.ts';
import { isAsleep } from '../../../../protocol/stacks/sleep.ts';
import { endedOf } from '../../../../protocol/workloads/ended-replicas.ts';
import { isStoppedByUser } from '../../../../protocol/workloads/stopped-replicas.ts';
import { isGone, isReachable } from '../../../foundation/hosts/core/placed-container.ts';
import { OUTAGE_MS } from '../../../foundation/operations/core/steps.ts';
import { defineOperation, type OperationKind } from '../../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../../foundation/operations/step-scope.ts';
import { failureOf, USUAL_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { stackRecords } from '../../../workloads/apps/records.ts';
import { powerOperationType } from '../core/power.ts';
import type { StacksDeps } from '../deps.ts';
import { START_MS } from '../stop-stack.ts';

/*
 * Starts, stops or restarts the apps of a stack, with the commands that a user could send for each container or app.
 *
 * - A stop keeps the containers and the number of replicas. Unlike a stack in the bin, the stack can still be changed.
 * - A restart ends at the first failure, because the next app may be the last member of a cluster that is up.
 * - A host that cannot be reached gets the same time to return as in a deploy.
 * - A start or a stop goes on after a failure, and fails at its end.
 */

interface AppName {
  readonly stack: string;
  readonly app: string;
}

/** A container that has exited this often since its start is not waited for. */
const EXITS_MAX = 3;

const HOST_DOWN = { start: 'stopped-stacks.start-host-down', stop: 'stopped-stacks.stop-host-down' } as const;

const replicasOf = ({ view }: StacksDeps, { stack, app }: AppName) =>
  view.containersOf(stack, app).filter((container) => !isGone(container) && container.phase !== 'completed');

/**
 * Sends a start or a stop to each container that needs it, also to one whose host returns or that is replaced meanwhile.
 *
 * @throws ShoalError conflict, after the others, if a host stays down
 */
async function power(deps: StacksDeps, step: StepScope, name: AppName, action: 'start' | 'stop'): Promise<void> {
  const sent = new Set<string>();
  const pending = () =>
    replicasOf(deps, name).filter((each) => !sent.has(each.id) && isStoppedByUser(each) === (action === 'start'));
  const hosts = () => [...new Set(pending().map(({ hostId }) => deps.view.nameOf(hostId)))];
  async function hasSentAll(): Promise<boolean> {
    for (const { id } of pending().filter(isReachable)) {
      await step.send({ kind: 'container.power', ...name, containerId: id, action }, { key: id });
      sent.add(id);
    }
    return pending().length === 0;
  }
  const what = () => msg('operations.waiting-for-host', { host: hosts().join(', ') });
  const failure = await failureOf(step.wait(what, hasSentAll, { timeoutMs: OUTAGE_MS }));
  if (failure?.code === 'timeout')
    throw new ShoalError('conflict', msg(HOST_DOWN[action], { ...name, hosts: hosts() }));
  if (failure) throw failure;
}

async function stopApp(deps: StacksDeps, step: StepScope, name: AppName): Promise<void> {
  if (replicasOf(deps, name).length === 0) step.note(msg('stopped-stacks.no-containers', { ...name }));
  await power(deps, step, name, 'stop');
  const hasStopped = () => replicasOf(deps, name).every((each) => !isReachable(each) || each.phase === 'stopped');
  await step.wait(msg('stopped-stacks.waiting-for-stop', { apps: [name.app] }), hasStopped, USUAL_TIMEOUT);
}

async function startApp(deps: StacksDeps, step: StepScope, name: AppName): Promise<void> {
  const restartsBefore = new Map(replicasOf(deps, name).map(({ id, restarts }) => [id, restarts]));
  await power(deps, step, name, 'start');
  const isReady = () => {
    const waiting = deps.view
      .containersOf(name.stack, name.app)
      .filter((each) => restartsBefore.has(each.id) && isReachable(each) && !each.ready)
      .filter(({ phase }) => phase !== 'completed' && phase !== 'removing');
    if (
      waiting.some(
        ({ id, phase, restarts }) => phase === 'failed' || restarts >= (restartsBefore.get(id) ?? 0) + EXITS_MAX,
      )
    )
      throw new ShoalError('container-unhealthy', msg('stopped-stacks.start-failed', { ...name }));
    return waiting.length === 0;
  };
  await step.wait(msg('stopped-stacks.waiting-for-start', { apps: [name.app] }), isReady, { timeoutMs: START_MS });
}

/** An app that sleeps gets new containers when it wakes, and one that has finished is not run again. */
async function restartApp({ records }: StacksDeps, step: StepScope, name: AppName): Promise<void> {
  const app = readApp(records, name.stack, name.app);
  if (app === undefined || isAsleep(app)) return;
  for (const deployment of app.deployments) {
    const { cluster, replicas } = deployment;
    if (replicas > endedOf(deployment).finished.length)
      await step.run({ kind: 'app.restart', ...name, cluster }, { key: cluster });
  }
}

const actions = { start: startApp, stop: stopApp, restart: restartApp };

export const powerOperation = (deps: StacksDeps, verb: PowerVerb): OperationKind =>
  defineOperation(powerOperationType(verb), {
    stewardKey: ({ stack = '' }) => stackRecords.key(stack),
    plan: ({ input }) => input.groups.flat().map((app) => `${verb} ${app}` as const),
    async run(op) {
      const { stack } = op;
      const { groups, keptDatabases: databases } = op.input;
      const [database] = databases;
      if (database) op.note(msg('stopped-stacks.databases-kept', { stack, databases, verb, database }));
      const failures: ShoalError[] = [];
      for (const group of groups) {
        const steps = group.map(
          (app) => [`${verb} ${app}`, (step: StepScope) => actions[verb](deps, step, { stack, app })] as const,
        );
        await op.all(steps, { keepsGoing: true }).catch((error: unknown) => {
          if (verb === 'restart' || op.signal.aborted || !(error instanceof ShoalError)) throw error;
          failures.push(error);
        });
      }
      if (failures[0]) throw failures[0];
    },
  });
