import type { VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { forFlag, usageError } from '../cli-error.ts';
import { parseName } from './values.ts';

type NetworkFields = Pick<VersionSpec, 'networks' | 'networkMode'>;

/**
 * Applies `--network` and `--network-alias` to a spec's network fields. Named networks replace those of `base`. Aliases replace
 * the aliases on every network.
 *
 * @throws CliError with exit code 2 if `host` or `none` is combined with a network or an alias
 */
export function networksFromFlags(
  base: NetworkFields,
  names: readonly string[],
  aliases: readonly string[],
): NetworkFields {
  const mode = names.length === 0 ? base.networkMode : names.find((name) => name === 'host' || name === 'none');
  if (mode !== undefined) {
    if (names.some((name) => name !== mode))
      throw usageError(`--network ${mode} cannot be combined with other networks`);
    if (aliases.length > 0) throw usageError(`--network-alias cannot be used with network mode ${mode}`);
    return { networkMode: mode };
  }
  const known = base.networks ?? [{ name: 'default' }];
  const named = [...new Set(names)]
    .map(forFlag('--network', (text) => parseName(text, 'network')))
    .map((name) => known.find((network) => network.name === name) ?? { name });
  const networks = names.length === 0 ? known : named;
  return {
    networks: aliases.length === 0 ? networks : networks.map(({ name }) => ({ name, aliases: [...new Set(aliases)] })),
  };
}
