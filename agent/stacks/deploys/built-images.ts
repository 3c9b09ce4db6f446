import { msg } from '../../../protocol/messages/message.ts';
import type { StackApp, StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { notice } from './core/draft.ts';
import type { StacksDeps } from './deps.ts';
import { isDeployedByBuild } from './extension-points.ts';
import { latestStackApps } from './stored-changes.ts';

/**
 * Decides about an app to which a build definition has deployed another image than its file names. The built image stays until
 * the user changes the image in the file. Returns undefined for any other app.
 */
export function reviewBuiltImage(
  deps: StacksDeps,
  stack: string,
  app: StackApp,
  deployed: Version | undefined,
): { readonly notice: StackNotice; readonly kept?: StackApp & { readonly imageInFile: string } } | undefined {
  const { name, spec, at } = app;
  if (deployed?.resolvedImage === undefined || deployed.spec.image === spec.image) return undefined;
  if (!deps.extensions.one(isDeployedByBuild)(deps.records, stack, name, deployed.resolvedImage)) return undefined;
  const { image } = deployed.spec;
  const last = latestStackApps(deps, stack).find((each) => each.name === name);
  if ((last?.imageInFile ?? last?.spec.image) !== spec.image)
    return { notice: notice('warning', msg('triggers.stack-replaces-image', { name, image }), at) };
  return {
    notice: notice('warning', msg('triggers.stack-keeps-image', { name, image }), at),
    kept: { ...app, spec: { ...spec, image }, imageInFile: spec.image },
  };
}
