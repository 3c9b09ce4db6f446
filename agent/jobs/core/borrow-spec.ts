import type { RunRequest } from '../../../protocol/schemas/run-request.ts';
import type { StoredSpec, VersionSpec } from '../../../protocol/schemas/version.ts';

/**
 * Returns the spec of a run that borrows an app's image, environment, secrets and networks. The run's own fields win, and its
 * variables and secrets are added. Aliases and fixed addresses are not borrowed: the run would get the app's traffic.
 */
export function borrowSpec(from: StoredSpec, own: NonNullable<RunRequest['spec']>): VersionSpec {
  const { image, env, networks, networkMode } = from;
  const borrowed = (from.secrets ?? []).filter(({ name }) => !own.secrets?.some((other) => other.name === name));
  const secrets = [...borrowed, ...(own.secrets ?? [])];
  const hasOwnNetwork = own.networks !== undefined || own.networkMode !== undefined;
  return {
    image,
    ...(networks === undefined || hasOwnNetwork ? {} : { networks: networks.map(({ name }) => ({ name })) }),
    ...(networkMode === undefined || hasOwnNetwork ? {} : { networkMode }),
    ...own,
    ...(env === undefined ? {} : { env: { ...env, ...own.env } }),
    ...(secrets.length === 0 ? {} : { secrets }),
  };
}
