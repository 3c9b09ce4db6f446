import type { DeployRef } from '../../../../protocol/schemas/foundation/deploy-ref.ts';
import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { deployOfVersion } from '../../../../protocol/stacks/deploy-history.ts';
import { type AppName, useOperations, useStack, useStacks, useVersions } from '../../../store/lists.ts';
import { stackPageText } from '../../../text/stack-page-text.ts';
import { isAppOperation } from '../../foundation/operations/subject.tsx';

/** Loads the latest operations of an app, newest first, without those of an earlier app of the same name. */
export function useRecentOperations({ stack, name, uid }: App): readonly AppOperation[] | undefined {
  const { value } = useOperations({ stack, app: name, limit: 25 });
  return value?.filter(isAppOperation).filter(({ appUid }) => appUid === uid);
}

/** Loads the deployed versions of an app, or its latest version if it is not deployed. */
export function useCurrentVersions({ stack, name, deployments, latestVersion }: App): readonly Version[] {
  const { value = [] } = useVersions({ stack, app: name });
  const numbers = deployments.length === 0 ? [latestVersion] : deployments.map(({ version }) => version);
  return value.filter(({ number }) => numbers.includes(number));
}

/** Names a version in a list: `Deploy 7` if it stands for a deploy of its stack, and otherwise `v3`. */
export function versionLabel(version: number, deploy?: DeployRef): string {
  if (deploy === undefined) return `v${version}`;
  return stackPageText(deploy.isChanged ? 'changedDeploy' : 'deploy', { number: deploy.number });
}

/**
 * Names each version of an app after the deploy of its stack that made it, such as `Deploy 7`. Any other is `v3`.
 * The versions in `compared` are read side by side, so they are named after deploys only if all of them can be.
 */
export function useVersionName(
  { stack, name }: Pick<App, 'stack' | 'name'>,
  compared: readonly number[] = [],
): (version: number) => string {
  const { value: versions = [] } = useVersions({ stack, app: name });
  const deploys = useStack(stack).value?.deploys ?? [];
  const deployOf = (number: number) => {
    const version = versions.find((each) => each.number === number);
    return version && deployOfVersion(deploys, name, version);
  };
  return (number) => versionLabel(number, compared.every(deployOf) ? deployOf(number) : undefined);
}

/** Shows the name of one version. */
export const VersionName = ({ stack, app, version }: AppName & { readonly version: number }): string =>
  useVersionName({ stack, name: app })(version);

/** Checks whether the source of the app's stack has created the app. */
export function useIsFromSource({ stack, name }: App): boolean {
  const found = useStacks().value?.find((each) => each.name === stack);
  return found?.apps.some((app) => app.name === name && app.isFromSource) ?? false;
}
