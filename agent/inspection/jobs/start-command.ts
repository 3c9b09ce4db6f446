import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { RunRequest } from '../../../protocol/schemas/workloads/run-request.ts';
import type { Version, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import type { AppsPlatform } from '../../workloads/apps/api.ts';
import { resolveSpec } from '../../workloads/apps/routes/resolve-image.ts';
import { borrowSpec } from './core/borrow-spec.ts';

/**
 * Builds the command that starts a run. It is a deploy, so the spec passes the same checks as any other.
 *
 * @throws ShoalError invalid-request, not-found, or an error of resolving the image
 */
export async function startCommand(
  platform: AppsPlatform,
  { stack, app }: { readonly stack: string; readonly app: string },
  request: RunRequest,
  actor: Actor,
  signal: AbortSignal,
): Promise<CommandOf<'app.deploy'>> {
  const job = platform.app(stack, app)?.item;
  if (job === undefined && request.spec === undefined && request.from === undefined)
    throw new ShoalError('not-found', msg('jobs.job-not-found', { stack, app }));
  const cluster = request.cluster ?? job?.deployments[0]?.cluster ?? 'default';
  const lender = request.from === undefined ? undefined : runningVersion(platform, stack, request.from, cluster);
  const spec = lender === undefined ? completeSpec(request.spec) : borrowSpec(lender.spec, request.spec ?? {});
  const command = { kind: 'app.deploy', stack, app, cluster, startsRun: true } as const;
  // A cron job can be run early, but only a deploy changes it.
  if (spec === undefined) return job?.mode === 'cron' ? command : { ...command, mode: 'job' };
  const kept = request.spec?.image === undefined ? lender : undefined;
  return { ...command, mode: 'job', spec, ...(await resolveSpec(platform, { spec }, { actor, stack, signal }, kept)) };
}

function completeSpec(spec: RunRequest['spec']): VersionSpec | undefined {
  if (spec === undefined) return undefined;
  if (spec.image !== undefined) return { ...spec, image: spec.image };
  const fieldErrors = [{ pointer: '/spec/image', detail: msg('jobs.field-image-required') }];
  throw new ShoalError('invalid-request', msg('jobs.image-required'), { fieldErrors });
}

/** Returns the version of an app that is deployed in the cluster, or else in any cluster, or else its latest version. */
function runningVersion(platform: AppsPlatform, stack: string, app: string, cluster: string): Version {
  const deployments = platform.app(stack, app)?.item.deployments ?? [];
  const deployed = deployments.find((deployment) => deployment.cluster === cluster) ?? deployments[0];
  const versions = platform.versions(stack, app);
  const version = versions.find(({ number }) => number === deployed?.version) ?? versions.at(-1);
  if (version !== undefined) return version;
  const fieldErrors = [{ pointer: '/from', detail: msg('apps.field-no-app', { stack, app }) }];
  throw new ShoalError('not-found', msg('jobs.from-not-found', { stack, app }), { fieldErrors });
}
