import { type Command, Option } from 'commander';
import type { AllowList } from '../../../../protocol/foundation/egress.ts';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { NetworkExceptions } from '../../../../protocol/schemas/traffic/egress.ts';
import { usageError } from '../../cli-error.ts';
import { type Handle, positionals } from '../../command-module.ts';
import { repeatable } from '../../flags/option.ts';
import { parseApp, parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';

interface EgressFlags {
  readonly team?: string;
  readonly allow?: readonly string[];
  readonly denyAll?: boolean;
  readonly allowAll?: boolean;
}

interface ExemptFlags {
  readonly metadata?: boolean;
  readonly anyAddress?: boolean;
}

/** Adds `egress` to `shoal network`. */
export function addEgress(network: Command, handle: Handle): void {
  const command = network
    .command('egress')
    .description('Replace the list of outside destinations that a network or a team can reach (mesh admins only)')
    .argument('[network]')
    .option('--team <team>', "Limit this team's containers and builds, instead of a network")
    .addOption(repeatable('--allow <destination>', 'Address or range, such as 10.0.0.0/8 or 192.0.2.7:443/tcp'))
    .addOption(new Option('--deny-all', 'Allow no destination').conflicts('allow'))
    .addOption(new Option('--allow-all', 'Remove the limit').conflicts(['allow', 'denyAll']));
  handle(command, setEgress);
}

/** Adds `exempt` to `shoal network`. */
export function addExempt(network: Command, handle: Handle): void {
  const command = network
    .command('exempt')
    .description('Exempt an app from network rules, without a restart (mesh admins only)')
    .argument('<stack/app>')
    .option('--metadata', 'Let it reach link-local and cloud metadata addresses')
    .option('--no-metadata', 'Block those addresses')
    .option('--any-address', 'Let it send from other addresses than its own, as a VPN does')
    .option('--no-any-address', 'Let it send only from its own address');
  handle(command, exempt);
}

export function formatAllowList(list: AllowList | null | undefined): string | undefined {
  if (!list) return undefined;
  return list.length === 0 ? 'blocked' : `only ${list.join(', ')}`;
}

export const formatExceptions = ({ canReachMetadata, canUseAnyAddress }: NetworkExceptions): string | undefined =>
  [canReachMetadata && 'metadata', canUseAnyAddress && 'any address'].filter(Boolean).join(', ') || undefined;

async function setEgress(
  session: Session,
  { team, allow, denyAll, allowAll }: EgressFlags,
  [network]: readonly string[],
): Promise<void> {
  if ((team === undefined) === (network === undefined)) throw usageError('expected either a network or --team');
  const [type, text = ''] = team === undefined ? (['network', network] as const) : (['team', team] as const);
  if (type === 'network' && text.endsWith('/default')) throw usageError(formatMessage(msg('egress.default-network')));
  const name = parseName(text, type);
  if ((allow ?? denyAll ?? allowAll) === undefined)
    throw usageError(
      'expected --allow, --deny-all or --allow-all',
      `to see the current list: shoal ${type} show ${name}`,
    );
  const body = { allowList: allowAll ? null : (allow ?? []).flatMap((each) => each.split(',')) };
  const result = await (await session.api()).call('setEgress', { params: { type, name }, body });
  session.done(`egress of ${type} ${name}: ${formatAllowList(result.allowList) ?? 'not limited'}`, result);
}

async function exempt(session: Session, { metadata, anyAddress }: ExemptFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const params = parseApp(text);
  if ((metadata ?? anyAddress) === undefined)
    throw usageError(
      'expected --metadata, --no-metadata, --any-address or --no-any-address',
      `to see the current exceptions: shoal app show ${text}`,
    );
  const api = await session.api();
  const body = { canReachMetadata: metadata, canUseAnyAddress: anyAddress };
  const result = await api.call('setNetworkExceptions', { params, body });
  session.done(`network exceptions of ${text}: ${formatExceptions(result) ?? 'none'}`, result);
}
