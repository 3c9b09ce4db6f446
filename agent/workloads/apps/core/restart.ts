import { operationKindName } from '../../../../protocol/foundation/operation-messages.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { healthyDeadlineOf } from '../../placement/core/resolved-spec.ts';
import { applyChange } from './apply-change.ts';
import { deployedIn } from './deployments.ts';
import { runningOperation } from './operations.ts';
import { copyVersion, readVersion } from './versions.ts';

/**
 * Replaces all containers of a deployment by rolling out a copy of its version, as `kubectl rollout restart` does. It is refused
 * while another operation runs, because superseding a canary would give an unapproved version to all replicas.
 */
export function restart(command: CommandOf<'app.restart'>, view: CatalogView, context: DecideContext): Verdict {
  const found = deployedIn(command, view);
  if (!found.ok) return found;
  const { app, deployment } = found;
  const names = { stack: app.stack, app: app.name };
  const running = runningOperation(view, deployment);
  if (running !== undefined) {
    const params = { id: running.id, kind: operationKindName(running.kind) };
    return refuse('in-progress', msg('apps.restart-in-progress', params));
  }
  if (deployment.replicas === 0) return applyChange({ kind: 'restart', target: deployment, app }, view, context);
  const deployed = readVersion(view, app, deployment.version);
  if (deployed === undefined)
    return refuse('not-found', msg('apps.version-not-found', { ...names, version: deployment.version }));
  const copy = copyVersion(view, app, deployed, context);
  const target = { ...deployment, version: copy.version.number };
  const options = { rollout: { ...healthyDeadlineOf(app, deployment, deployment.version), ...command.rollout } };
  const change = { kind: 'restart', target, app: copy.app, versionWrites: copy.writes, options } as const;
  return applyChange(change, view, context);
}
