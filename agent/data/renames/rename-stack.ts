import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isAsleep } from '../../../protocol/stacks/sleep.ts';
import { isJob } from '../../../protocol/workloads/run-state.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { isReachable } from '../../foundation/hosts/core/placed-container.ts';
import { sendToAllHosts } from '../../foundation/hosts/send-to-all-hosts.ts';
import { defineOperation } from '../../foundation/operations/operation-kind.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { failureOf, STOPS_APPS, USUAL_TIMEOUT } from '../../foundation/operations/steps.ts';
import type { StacksDeps } from '../../stacks/deploys/deps.ts';
import { startStack, stopStack } from '../../stacks/deploys/stop-stack.ts';
import { hasLocalData, replicaMounts } from '../../storage/volumes/core/mounts.ts';
import { readStack } from '../../workloads/apps/core/stacks.ts';
import { isStackStopped } from '../../workloads/apps/core/stopped-stacks.ts';
import { appRecords, stackRecords } from '../../workloads/apps/records.ts';
import { runningClustersOf } from '../databases/passwords/core/rotation.ts';
import { deployedSpecsOf } from '../links/core/clients.ts';
import { busyOperationOf, fullNameOf, linkedAppsOf, renameWrites, stackRename } from './core/renames.ts';

/** Other hosts would not recognize a lost host's container as a writer once its stack has another name. @throws ShoalError conflict */
export function checkHosts({ records, view }: StacksDeps, stack: string): void {
  if (!view.conditions().majority) throw new ShoalError('conflict', msg('renames.no-majority'));
  const lost = records.list(appRecords.prefix(stack)).flatMap(({ value: app }) => {
    const hasData = deployedSpecsOf(records, app).some(
      (spec) => replicaMounts(records, app, spec).length > 0 || hasLocalData(records, app, spec),
    );
    return hasData ? view.containersOf(stack, app.name).filter((container) => !isReachable(container)) : [];
  });
  const hosts = [...new Set(lost.map(({ hostId }) => view.nameOf(hostId)))];
  if (hosts.length > 0) throw new ShoalError('conflict', msg('renames.host-down', { stack, hosts }));
}

/** Stops a stack, renames it with one write, and starts it again. After a failure before that write, it starts under its old name. */
export const defineRename = (deps: StacksDeps) =>
  defineOperation(stackRename, {
    stewardKey: ({ stack = '' }) => stackRecords.key(stack),
    quorum: 'majority',
    plan: () => ['reserve-name', 'stop-stack', 'rename-stack', 'start-stack'],
    async run(op) {
      // The write interrupts this run. The next one has the new name here.
      const { stack } = op;
      const { from, to } = op.input;
      const start = (step: StepScope) => startStack(deps, step, stack);
      op.undo('start-stack', start);
      await op.step('reserve-name', async (step) => {
        const team = ownerOf(deps.records, 'stack', stack);
        if (team !== undefined) await step.send({ kind: 'owner.claim', type: 'stack', name: to, team });
      });
      await op.step(
        'stop-stack',
        async (step) => {
          await stopStack(deps, step, stack);
          await step.wait(
            msg('renames.waiting'),
            () => busyOperationOf(deps.records, stack) === undefined,
            USUAL_TIMEOUT,
          );
        },
        STOPS_APPS,
      );
      await op.commit();
      const failure = await failureOf(
        op.step('rename-stack', async (step) => {
          if (stack === from) await step.write(() => decideRename(deps, from, to));
          await sendToAllHosts(deps, stackRecords.key(to), step);
          await step.write(() => tombstonesOf(deps, from, stack));
        }),
      );
      const unhealthy = await op.step('start-stack', start);
      if (failure !== undefined) throw failure;
      if (unhealthy.length > 0) op.note(msg('renames.unhealthy', { stack, apps: unhealthy }));
      await op.step('restart-linked', (step) => restartLinkedApps(deps, step, stack));
    },
  });

/** @throws ShoalError conflict */
function decideRename(deps: StacksDeps, from: string, to: string) {
  checkHosts(deps, from);
  const writes = renameWrites(deps.records, from, to, deps.clock.nowMs());
  if ('ok' in writes) throw new ShoalError(writes.code, writes.codedDetail);
  return writes;
}

/** A host that returns has containers with the old name. They are removed only if their app counts as deleted. */
function tombstonesOf({ records, view }: StacksDeps, from: string, stack: string) {
  if (readStack(records, from) !== undefined) return [];
  const apps = [
    ...records.list(appRecords.prefix(stack)).map(({ value }) => value.name),
    ...view.containers().flatMap((container) => (container.stack === from ? container.app : [])),
  ];
  return [...new Set(apps)].map((app) => ({ key: appRecords.key(from, app), value: undefined }));
}

/** Lists the deployments in other stacks whose containers have the old address of a database. Jobs read it at each run. */
export const linkedDeploymentsOf = ({ records }: StacksDeps, stack: string) =>
  linkedAppsOf(records, stack)
    .filter((app) => !isJob(app) && !isAsleep(app) && !isStackStopped(records, app.stack))
    .flatMap((app) => runningClustersOf(app).map((cluster) => ({ app, cluster })));

function restartLinkedApps(deps: StacksDeps, step: StepScope, stack: string): Promise<void> {
  const restarts = [...Map.groupBy(linkedDeploymentsOf(deps, stack), ({ app }) => fullNameOf(app))];
  return step.all(
    restarts.map(([name, deployments]) => [
      `restart ${name}`,
      async (each) => {
        for (const { app, cluster } of deployments)
          await each.run({ kind: 'app.restart', stack: app.stack, app: app.name, cluster }, { key: cluster });
      },
    ]),
    { keepsGoing: true },
  );
}
