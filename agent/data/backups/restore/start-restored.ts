import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command, CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { RestoreInput } from '../../../../protocol/schemas/data/backups/restore-operation.ts';
import type { StepName } from '../../../../protocol/schemas/foundation/operation-step.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { sendToAllHosts } from '../../../foundation/hosts/send-to-all-hosts.ts';
import type { Op } from '../../../foundation/operations/op.ts';
import type { StepScope, Steps } from '../../../foundation/operations/step-scope.ts';
import { failureOf, USUAL_TIMEOUT } from '../../../foundation/operations/steps.ts';
import { actingFor } from '../../../stacks/deploys/core/stack-actor.ts';
import { keyOfVolume } from '../../../stacks/deploys/core/stack-data.ts';
import { inTurn } from '../../../stacks/deploys/delete-parts.ts';
import { awaitFirstStart } from '../../../stacks/deploys/deploy-app.ts';
import { containersOf, healthOf } from '../../../stacks/deploys/stop-stack.ts';
import { decodeChanges } from '../../../stacks/deploys/stored-changes.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { localContext, predictVerdict } from '../../../workloads/apps/local-decisions.ts';
import type { RestoreChanges } from './core/changes.ts';
import type { RestoreDeps } from './deps.ts';

/** A database first replays its log. */
const HEALTHY_MS = 15 * 60_000;
/** An app that exits is deployed again after these delays, because its database may still be starting. */
const RETRY_DELAYS_MS = [3_000, 10_000, 20_000];
/** How long an app that has crashed, or has no container, may take once the others are up. */
const RECOVERY_MS = 60_000;

/** Runs a step that sends commands in order, also after one has failed. There is none without commands. */
export async function runCommands(
  { records }: RestoreDeps,
  steps: Steps,
  name: StepName,
  commands: readonly Command[],
): Promise<void> {
  if (commands.length === 0) return;
  await steps.step(name, (step) => {
    const actor = actingFor(records, step.record.stack ?? '', step.actor);
    return inTurn(...commands.map((command, index) => () => step.run(command, { key: `${index}`, actor })));
  });
}

/** Brings back the definition, and lets the apps start. The data has been switched, so one failure does not stop the rest. */
export function startRestored(deps: RestoreDeps, op: Op<RestoreInput>, changes: RestoreChanges): Promise<void> {
  const { apps = [], healthyDeadlineMs = HEALTHY_MS } = op.input.inPlace ?? {};
  const { source } = changes;
  const deployStep = (command: CommandOf<'app.deploy'>) =>
    [
      `deploy ${command.stack}/${command.app}`,
      async (step: StepScope) => awaitFirstStart(deps, step, command, await step.send(command), healthyDeadlineMs),
      // Nothing says which other apps it needs.
      {
        retry: ({ code }: ShoalError, attempt: number) =>
          code === 'container-exited' ? RETRY_DELAYS_MS[attempt - 1] : undefined,
      },
    ] as const;
  const ofSource = source ? [[`deploy ${op.stack}`, (step: StepScope) => step.run(source)] as const] : [];
  const conversions = changes.databases.flatMap(({ record, ha }) =>
    ha
      ? [[`replicate ${keyOfVolume(record)}`, (step: StepScope) => deps.replicateAgain(step, record, ha)] as const]
      : [],
  );
  const start = async (step: StepScope) => {
    await sendToAllHosts(deps, operationRecords.key(op.record.id), step);
    await inTurn(
      () => step.all(changes.servers.map(deployStep), { keepsGoing: true }),
      () => step.all(conversions, { keepsGoing: true }),
      () => runCommands(deps, step, 'link-databases', changes.links),
      () => step.all([...ofSource, ...changes.apps.map(deployStep)], { keepsGoing: true }),
      () => (hasFailedStep(step) ? step.step('keep-apps', (inner) => keepApps(deps, inner, changes)) : undefined),
      () => runCommands(deps, step, 'apply-settings', changes.settings),
    );
    await awaitHealth(deps, step, apps, healthyDeadlineMs);
  };
  return inTurn(
    () => runCommands(deps, op, 'prepare-stack', changes.objects),
    () => op.step('start-stack', start, { facts: { hasReleasedApps: true } }),
  );
}

const hasFailedStep = ({ record }: StepScope): boolean =>
  record.steps.some(({ path, code }) => path[0] === 'start-stack' && code !== undefined);

/**
 * Gives the apps that a failure has left undeployed their restored version, without an operation that could fail again. They then
 * start by themselves, as when a lost host returns.
 */
async function keepApps(deps: RestoreDeps, step: StepScope, { servers, apps, source }: RestoreChanges): Promise<void> {
  const { records } = deps;
  const changes = source && decodeChanges(deps, source.stack, source.content);
  const ofSource = (changes?.apps ?? []).flatMap(({ deploy }, index) => {
    const spec = changes?.document.apps[index]?.spec;
    return spec && deploy.mode !== 'job' ? { ...deploy, spec } : [];
  });
  for (const command of [...servers, ...ofSource, ...apps]) {
    const app = () => readApp(records, command.stack, command.app);
    await step.wait(
      msg('stopped-stacks.waiting-for-stop', { apps: [command.app] }),
      () => app()?.state !== 'deleting',
      USUAL_TIMEOUT,
    );
    await step.write(() => {
      if (app()?.deployments.length) return [];
      const verdict = predictVerdict(deps, command, records, localContext(deps, step.actor));
      // A refusal is the failure that the operation reports.
      return verdict.ok ? verdict.writes.filter(({ key }) => !operationRecords.owns(key)) : [];
    });
  }
  const routes = (changes?.apps ?? []).flatMap((app) => app.routes).flatMap(([put]) => put ?? []);
  // Protected routes come first, and an open one must not be added without them.
  for (const [index, put] of routes.entries()) await step.run(put, { key: `${index}` });
}

/** All containers of these apps are new, so they have the restored data. @throws ShoalError container-unhealthy */
async function awaitHealth(
  deps: RestoreDeps,
  step: StepScope,
  apps: readonly Pick<App, 'stack' | 'name'>[],
  timeoutMs: number,
): Promise<void> {
  const { clock } = deps;
  const unhealthy = () => apps.filter(({ stack, name }) => healthOf(deps, stack, name) !== 'healthy');
  const left = () => unhealthy().map(({ stack, name }) => `${stack}/${name}`);
  // The replacement of a failed container looks as if it were only starting.
  const failed = new Set<object>();
  let startingMs = clock.monotonicMs();
  const isOver = () => {
    for (const app of apps) if (healthOf(deps, app.stack, app.name) === 'failing') failed.add(app);
    if (unhealthy().some((app) => !failed.has(app) && containersOf(deps, app.stack, app.name).length > 0))
      startingMs = clock.monotonicMs();
    return left().length === 0 || clock.monotonicMs() - startingMs >= RECOVERY_MS;
  };
  await failureOf(step.wait(() => msg('stopped-stacks.waiting-for-start', { apps: left() }), isOver, { timeoutMs }));
  if (left().length > 0) throw new ShoalError('container-unhealthy', msg('restores.not-healthy', { apps: left() }));
}
