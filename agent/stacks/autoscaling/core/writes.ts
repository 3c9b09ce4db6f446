import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Autoscaler } from '../../../../protocol/schemas/stacks/autoscale.ts';
import type { App, Deployment } from '../../../../protocol/schemas/workloads/app.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
  type Write,
} from '../../../foundation/catalog/core/verdict.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { activeApp } from '../../../workloads/apps/core/apps.ts';
import { refuseAutoscale, withAutoscale } from '../../../workloads/apps/core/autoscale-policy.ts';
import { deployedIn, withDeployment } from '../../../workloads/apps/core/deployments.ts';
import { runningOperation } from '../../../workloads/apps/core/operations.ts';
import { isRolling, rescale } from '../../../workloads/apps/core/rollout/rollout.ts';
import { readVersion } from '../../../workloads/apps/core/versions.ts';
import { appRecords } from '../../../workloads/apps/records.ts';

/** Returns the autoscalers of an app, without their status. */
export const autoscalersOf = ({ stack, name: app, deployments }: App): Autoscaler[] =>
  deployments.flatMap(({ cluster, replicas, autoscale: policy }) =>
    policy === undefined ? [] : { stack, app, cluster, policy, replicas },
  );

/** Sets the policy of a deployment. The replica count follows with the next evaluation. */
export function setPolicy(command: CommandOf<'autoscale.set'>, view: CatalogView, context: DecideContext): Verdict {
  const { cluster, policy } = command;
  const found = activeApp(view, command.stack, command.app);
  if (!found.ok) return found;
  const deployed = deployedIn(command, view);
  const version = deployed.ok ? readVersion(view, found.app, deployed.deployment.version) : undefined;
  const refused = refuseAutoscale(policy, { app: found.app, version }, '', context.nowMs);
  if (refused !== undefined) return refused;
  return deployed.ok ? accept(withAutoscale(found.app, cluster, policy), cluster, context) : deployed;
}

/** Removes the policy of a deployment, which keeps its replica count. */
export function deletePolicy(
  command: CommandOf<'autoscale.delete'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const { stack, app, cluster } = command;
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  if (found.deployment.autoscale === undefined)
    return refuse('not-found', msg('autoscaling.not-found', { app: `${stack}/${app}`, cluster }));
  return accept(withAutoscale(found.app, cluster, null), cluster, context);
}

function accept(app: App, cluster: string, context: DecideContext): Verdict {
  const key = appRecords.key(app.stack, app.name);
  const body = autoscalersOf(app).find((autoscaler) => autoscaler.cluster === cluster) ?? {};
  return { ok: true, writes: [{ key, value: { ...app, updatedAt: timestamp(context) } }], body, primaryKey: key };
}

/**
 * Returns the writes that change a replica count. They start no operation: one would supersede the user's, and would remove all
 * new replicas again if one of them failed. The app's controller places the replicas as it places lost ones.
 */
export function scaleWrites(
  view: CatalogView,
  app: App,
  deployment: Deployment,
  replicas: number,
  nowMs: number,
): Write[] {
  const scaled = isRolling(deployment) ? rescale(deployment, replicas) : { ...deployment, replicas };
  const rollout = runningOperation(view, deployment);
  return [
    withDeployment(app, scaled, { nowMs }),
    ...(rollout === undefined ? [] : [{ key: operationRecords.key(rollout.id), value: { ...rollout, replicas } }]),
  ];
}
