import type { RunRequest } from '../../../../protocol/schemas/workloads/run-request.ts';
import type { SecretRef } from '../../../../protocol/schemas/workloads/secret-ref.ts';
import type { StoredSpec, VersionSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { secretPathOf } from '../../../../protocol/workloads/secret-refs.ts';

/** Returns the path or the variable name under which a container sees a secret. */
const targetOf = (ref: SecretRef) => secretPathOf(ref) ?? ref.env;

/**
 * Returns the spec of a run that borrows an app's image, environment, secrets and networks. The run's own fields win, and its
 * variables and secrets replace only what has the same variable name or path.
 * Aliases and fixed addresses are not borrowed: the run would get the app's traffic.
 */
export function borrowSpec(from: StoredSpec, own: NonNullable<RunRequest['spec']>): VersionSpec {
  const { image, env, networks, networkMode } = from;
  const taken = new Set([...Object.keys(own.env ?? {}), ...(own.secrets ?? []).map(targetOf)]);
  const borrowed = (from.secrets ?? []).filter((ref) => !taken.has(targetOf(ref)));
  const variables = Object.entries(env ?? {}).filter(([name]) => !taken.has(name));
  const secrets = [...borrowed, ...(own.secrets ?? [])];
  const hasOwnNetwork = own.networks !== undefined || own.networkMode !== undefined;
  return {
    image,
    ...(networks === undefined || hasOwnNetwork ? {} : { networks: networks.map(({ name }) => ({ name })) }),
    ...(networkMode === undefined || hasOwnNetwork ? {} : { networkMode }),
    ...own,
    ...(env === undefined ? {} : { env: { ...Object.fromEntries(variables), ...own.env } }),
    ...(secrets.length === 0 ? {} : { secrets }),
  };
}
