import { ShoalError } from '../../../protocol/errors.ts';
import { fromDetail, msg } from '../../../protocol/messages/message.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import type { StepScope } from '../../foundation/operations/step-scope.ts';
import { storedDeploysOf } from '../../stacks/deploys/core/history.ts';
import { applyPins, containerImagesOf } from '../../stacks/deploys/core/image-pins.ts';
import { inventoryOf } from '../../stacks/deploys/core/inventory.ts';
import { awaitFirstStart } from '../../stacks/deploys/deploy-app.ts';
import { versionOverridesOf } from '../../stacks/deploys/overrides.ts';
import { invalid, isError } from '../../stacks/deploys/plan/check-plan.ts';
import { planDeploy } from '../../stacks/deploys/plan/plan-deploy.ts';
import { deployedVersion } from '../../stacks/deploys/resolve-document.ts';
import { recreationIn } from '../../stacks/deploys/running-stack.ts';
import type { PlanContext } from '../../workloads/apps/api.ts';
import { readApp } from '../../workloads/apps/core/apps.ts';
import { readVersion } from '../../workloads/apps/core/versions.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import type { Target } from './core/choose-images.ts';
import type { UpdatesDeps } from './deps.ts';

// Gives new digests to the apps of a stack. The trial and production use the same code, so the trial proves the deploy that follows.
//
// - The apps of the stack's source change in one ordinary deploy of the stack, with its release commands. Any other app, such as a
//   managed database, is deployed by itself before that.
// - Each digest is resolved again, with the rights and the registry login that the stack's team has at that moment.
// - An update changes nothing but digests. It is refused if its plan would do more, or has a risk that a user must confirm.

export interface ImagesOrder {
  readonly stack: string;
  readonly targets: readonly Target[];
  /** The number of the stack's last deploy before this update. A later one with the cause `update` is its own. */
  readonly afterDeploy: number;
  /** False leaves a failed deploy as it is. */
  readonly rollback: boolean;
  /** Is called before each deploy starts. @throws ShoalError if it must not */
  check?(): void;
}

export const lastDeployNumberOf = ({ records }: UpdatesDeps, stack: string): number =>
  storedDeploysOf(records, stack).at(-1)?.number ?? 0;

/** Returns the digests of all containers of an app after the update. @throws ShoalError */
async function newImagesOf(deps: UpdatesDeps, { stack, targets }: ImagesOrder, name: string, context: PlanContext) {
  const version = deployedVersion(deps, stack, name);
  const pins = targets.map(({ app, container, image, to }) => ({ app, container, image, inFile: image, digest: to }));
  const pinned = version && applyPins({ name, spec: version.spec }, pins, version);
  if (pinned === undefined) throw new ShoalError('interrupted', msg('updates.stack-changed'));
  return resolveSpec(deps.platform, { spec: pinned.lookup }, { ...context, stack }, version);
}

/** Lists the apps that a user has given other settings or another tag by themselves. A deploy of the stack would undo that. */
function replacedAppsOf(deps: UpdatesDeps, stack: string): string[] {
  const specOf = (name: string, number: string | undefined) => {
    const app = readApp(deps.records, stack, name);
    return canonicalJson((app && readVersion(deps.records, app, Number(number))?.spec) ?? {});
  };
  return versionOverridesOf(deps, stack).flatMap(({ app = '', from, to }) =>
    specOf(app, from) === specOf(app, to) ? [] : app,
  );
}

function appsOf({ records }: UpdatesDeps, { stack, targets }: ImagesOrder) {
  const names = [...new Set(targets.map(({ app }) => app))];
  const { apps } = inventoryOf(records, stack);
  return {
    ofSource: names.filter((name) => apps.includes(name)),
    others: names.filter((name) => !apps.includes(name)),
  };
}

/** Plans the deploy of the apps of the source, if any of them is updated. It changes nothing. @throws ShoalError why it cannot run */
export async function planSourceUpdate(deps: UpdatesDeps, order: ImagesOrder, context: PlanContext) {
  const { stack, rollback } = order;
  const { ofSource } = appsOf(deps, order);
  if (ofSource.length === 0) return undefined;
  const replaced = replacedAppsOf(deps, stack);
  if (replaced.length > 0) throw new ShoalError('conflict', msg('updates.would-undo', { stack, names: replaced }));
  const images = new Map<string, Awaited<ReturnType<typeof newImagesOf>>>();
  for (const name of ofSource) images.set(name, await newImagesOf(deps, order, name, context));
  const planned = await planDeploy(deps, stack, { kind: 'update', images, options: { rollback } }, context);
  const { apps, notices, risks = [] } = await planned.describe();
  if (notices.some(isError)) throw invalid(notices);
  const names = apps.flatMap(({ name, change }) => (change === 'update' || change === 'unchanged' ? [] : name));
  if (names.length > 0) throw new ShoalError('conflict', msg('updates.would-undo', { stack, names }));
  const risk = risks.find(({ needsConfirmation, blocksPush }) => needsConfirmation || blocksPush);
  if (risk) throw new ShoalError('conflict', msg('updates.needs-user', { stack, risk: fromDetail(risk) }));
  return planned;
}

async function deployByItself(deps: UpdatesDeps, step: StepScope, order: ImagesOrder, name: string): Promise<void> {
  const { stack, targets } = order;
  const version = deployedVersion(deps, stack, name);
  const [deploy] = recreationIn(deps.records, stack, name);
  if (version === undefined || deploy === undefined) throw new ShoalError('interrupted', msg('updates.stack-changed'));
  // An earlier steward may have started it.
  const isStarted = containerImagesOf(name, version).some(({ container, digest }) =>
    targets.some((each) => each.app === name && each.container === container && each.to === digest),
  );
  const start = async () => {
    const images = await newImagesOf(deps, order, name, { actor: step.actor, signal: step.signal });
    order.check?.();
    return step.send({ ...deploy, ...images }, { key: `app ${name}` });
  };
  const id = isStarted ? readApp(deps.records, stack, name)?.deployments[0]?.operationId : await start();
  await awaitFirstStart(deps, step, deploy, id as Awaited<ReturnType<typeof start>>, undefined);
}

/** Deploys new digests, and waits until the apps run them. A new steward can repeat it. @throws ShoalError */
export async function deployImages(deps: UpdatesDeps, step: StepScope, order: ImagesOrder): Promise<void> {
  const { stack, afterDeploy } = order;
  const started = storedDeploysOf(deps.records, stack).find(
    ({ number, cause }) => number > afterDeploy && cause === 'update',
  );
  if (started !== undefined) return step.join(started.operationId);
  for (const name of appsOf(deps, order).others) await deployByItself(deps, step, order, name);
  const planned = await planSourceUpdate(deps, order, { actor: step.actor, signal: step.signal });
  const command = await planned?.command();
  if (command === undefined) return;
  order.check?.();
  // A command that was planned on another state can only be refused again.
  await step.run(command, { mayBeRefused: true });
}
