import type { AppOperation } from '../../../../protocol/schemas/foundation/operation.ts';
import type { App } from '../../../../protocol/schemas/workloads/app.ts';
import type { Version } from '../../../../protocol/schemas/workloads/version.ts';
import { useOperations, useStacks, useVersions } from '../../../store/lists.ts';
import { isAppOperation } from '../../foundation/operations/subject.tsx';

/** Loads the latest operations of an app, newest first, without those of an earlier app of the same name. */
export function useRecentOperations({ group, name, uid }: App): readonly AppOperation[] | undefined {
  const { value } = useOperations({ group, app: name, limit: 25 });
  return value?.filter(isAppOperation).filter(({ appUid }) => appUid === uid);
}

/** Loads the deployed versions of an app, or its latest version if it is not deployed. */
export function useCurrentVersions({ group, name, deployments, latestVersion }: App): readonly Version[] {
  const { value = [] } = useVersions({ group, app: name });
  const numbers = deployments.length === 0 ? [latestVersion] : deployments.map(({ version }) => version);
  return value.filter(({ number }) => numbers.includes(number));
}

/** Returns the name of the stack that has the app as a service, if there is one. */
export function useStackOf({ group, name }: App): string | undefined {
  const stack = useStacks().value?.find((each) => each.name === group);
  return stack?.services.some((service) => service.name === name) ? group : undefined;
}
