import { msg } from '../../../protocol/messages/message.ts';
import type { StackNotice, StackService } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { Version } from '../../../protocol/schemas/workloads/version.ts';
import { notice } from './core/draft.ts';
import type { StacksDeps } from './deps.ts';
import { deployedServices } from './stored-changes.ts';

/**
 * Decides about a service to which a build definition has deployed another image than its file names. The built image stays until
 * the user changes the image in the file. Returns undefined for any other service.
 */
export function reviewBuiltImage(
  deps: StacksDeps,
  stack: string,
  service: StackService,
  deployed: Version | undefined,
): { readonly notice: StackNotice; readonly kept?: StackService & { readonly imageInFile: string } } | undefined {
  const { name, spec, at } = service;
  if (deployed?.resolvedImage === undefined || deployed.spec.image === spec.image) return undefined;
  if (!deps.isDeployedByBuild(deps.records, stack, name, deployed.resolvedImage)) return undefined;
  const { image } = deployed.spec;
  const last = deployedServices(deps, stack).find((each) => each.name === name);
  if ((last?.imageInFile ?? last?.spec.image) !== spec.image)
    return { notice: notice('warning', msg('triggers.stack-replaces-image', { name, image }), at) };
  return {
    notice: notice('warning', msg('triggers.stack-keeps-image', { name, image }), at),
    kept: { ...service, spec: { ...spec, image }, imageInFile: spec.image },
  };
}
