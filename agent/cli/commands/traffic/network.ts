import { type Command, Option } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { AppAddress, Macvlan, Network } from '../../../../protocol/schemas/traffic/network.ts';
import { DEFAULT_NETWORK } from '../../../../protocol/schemas/traffic/network.ts';
import { localShareOf } from '../../../../protocol/traffic/local-share.ts';
import { appNamesOf } from '../../../../protocol/workloads/app-names.ts';
import { CliError, usageError } from '../../cli-error.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { type ConfirmFlags, confirm, withConfirmFlags } from '../../flags/confirm.ts';
import { parseName } from '../../parse/values.ts';
import type { Session } from '../../session.ts';
import { formatAttachments } from '../../view/format-attachments.ts';
import { fieldLines } from '../../view/table.ts';
import { addEgress, addExempt, formatAllowList, formatExceptions } from './egress.ts';
import { addFloating } from './floating.ts';

interface CreateFlags {
  readonly description?: string;
  readonly internal?: boolean;
  readonly driver: 'bridge' | 'macvlan';
  readonly parent?: string;
  readonly subnet?: string;
  readonly gateway?: string;
  readonly ipRange?: string;
}

export const networkCommands: CommandModule = {
  add: addNetwork,
  listings: [{ command: 'network ls', collections: ['networks'], completes: ['network'] }],
};

function addNetwork(program: Command, handle: Handle): void {
  const network = program
    .command('network')
    .description('Manage networks (containers reach only those on a common network)');
  handle(network.command('ls').description("List networks, including each stack's default network"), listNetworks);
  const create = network
    .command('create')
    .description('Create a network that apps of any stack can join')
    .argument('<network>')
    .option('--internal', 'Containers that are only on internal networks have no route out')
    .addOption(
      new Option('-d, --driver <driver>', "'bridge' spans all hosts; 'macvlan' puts containers directly on a LAN")
        .choices(['bridge', 'macvlan'])
        .default('bridge'),
    )
    .option('--parent <interface>', "macvlan: the hosts' interface on the LAN, such as eth0")
    .option('--subnet <cidr>', "macvlan: the LAN's subnet, such as 192.168.1.0/24")
    .option('--gateway <address>', "macvlan: the LAN's router")
    .option('--ip-range <cidr>', 'macvlan: the part of the subnet that is reserved for containers')
    .option('--description <text>', 'Description of the network');
  handle(create, createNetwork);
  const show = network
    .command('show')
    .description('Show a network and its apps; a default network is named STACK/default');
  handle(show.argument('<network>'), showNetwork);
  const remove = network.command('rm').description('Remove a network that no deployed app uses').argument('<network>');
  handle(withConfirmFlags(remove), removeNetwork);
  addEgress(network, handle);
  addExempt(network, handle);
  addFloating(network, handle);
}

const nameOf = ({ name, stack }: Network): string => (stack === undefined ? name : `${stack}/${name}`);
const driverOf = ({ macvlan }: Network): string => (macvlan === undefined ? 'bridge' : 'macvlan');

/** Parses `NAME` or `STACK/default`. */
function parseNetwork(text: string): { readonly network: string; readonly stack?: string } {
  const at = text.indexOf('/');
  const network = parseName(text.slice(at + 1), 'network');
  return at < 0 ? { network } : { network, stack: parseName(text.slice(0, at), 'stack') };
}

function endpointText(endpoint: AppAddress['endpoints'][number], { endpoints, endpointMode }: AppAddress): string {
  const share = endpointMode === 'dnsrr' ? undefined : localShareOf(endpoint, endpoints);
  const notes = [endpoint.isCanary && 'canary', share && `zone ${endpoint.zone || '(none)'}, ${share} from this host`];
  return notes.some(Boolean) ? `${endpoint.address} (${notes.filter(Boolean).join(', ')})` : endpoint.address;
}

/** Returns the fields of `shoal app show` that tell how other containers reach the app. */
export const appAddressFields = (appAddress: AppAddress) =>
  [
    ['app address', appAddress.address],
    ['endpoint mode', appAddress.endpointMode],
    [
      'dns names',
      appAddress.networks.length + appAddress.endpoints.length === 0
        ? undefined
        : Object.values(appNamesOf(appAddress)).join(' '),
    ],
    ...(appAddress.roles ?? []).map(({ name, address = 'no address', endpoints }) => {
      const holders = endpoints.map((endpoint) => endpoint.address).join(', ') || 'no replica';
      return ['role', `${name}.${appNamesOf(appAddress).short} (${address}) -> ${holders}`] as const;
    }),
    ['networks', formatAttachments(appAddress.networks)],
    ['exceptions', formatExceptions(appAddress)],
    ['endpoints', appAddress.endpoints.map((endpoint) => endpointText(endpoint, appAddress)).join(', ')],
  ] as const;

async function listNetworks(session: Session): Promise<void> {
  const api = await session.api();
  session.table(
    [
      { title: 'NETWORK', cell: nameOf },
      { title: 'DRIVER', cell: driverOf },
      { title: 'INTERNAL', cell: ({ internal }) => (internal === true ? 'yes' : '') },
      { title: 'IP RANGE', cell: ({ macvlan }) => macvlan?.range },
      { title: 'APPS', cell: ({ apps }) => apps.length, isNumber: true },
      { title: 'DESCRIPTION', cell: ({ description }) => description },
    ],
    await api.list('listNetworks'),
    nameOf,
    'no networks yet; each stack gets a default network, and to add another: shoal network create NAME',
  );
}

function macvlanOf({ driver, parent, subnet, gateway, ipRange: range }: CreateFlags): Macvlan | undefined {
  if (driver === 'bridge') {
    if ((parent ?? subnet ?? gateway ?? range) === undefined) return undefined;
    throw usageError('--parent, --subnet, --gateway and --ip-range need --driver macvlan');
  }
  if (parent === undefined || subnet === undefined || range === undefined)
    throw usageError('--driver macvlan needs --parent, --subnet and --ip-range');
  return { parent, subnet, range, ...(gateway === undefined ? {} : { gateway }) };
}

async function createNetwork(session: Session, flags: CreateFlags, args: readonly string[]): Promise<void> {
  const name = parseName(positionals(args)[0], 'network');
  const body = { name, description: flags.description, internal: flags.internal, macvlan: macvlanOf(flags) };
  const api = await session.api();
  session.done(`network ${name} created`, await api.call('createNetwork', { body }));
  session.suggest(`shoal deploy STACK/APP --network default --network ${name}`);
}

async function showNetwork(session: Session, _flags: object, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const network = (await (await session.api()).list('listNetworks')).find((each) => nameOf(each) === text);
  if (network === undefined) {
    const hint = text === DEFAULT_NETWORK ? '; the default network of a stack is named STACK/default' : '';
    throw new CliError(exitCodes.notFound, `network ${text} does not exist${hint}`, { next: 'shoal network ls' });
  }
  if (session.options.json === true) return session.json(network);
  const { macvlan } = network;
  const fields = [
    ['network', nameOf(network)],
    ['description', network.description],
    ['driver', driverOf(network)],
    ['internal', network.internal === true ? 'yes' : 'no'],
    ['egress', formatAllowList(network.allowList)],
    ['parent', macvlan?.parent],
    ['subnet', macvlan?.subnet],
    ['gateway', macvlan?.gateway],
    ['ip range', macvlan?.range],
    ['apps', network.apps.join(' ') || 'none'],
    ['created', network.createdAt],
  ] as const;
  session.lines(fieldLines(fields, session.paint));
}

async function removeNetwork(session: Session, flags: ConfirmFlags, args: readonly string[]): Promise<void> {
  const [text] = positionals(args);
  const { network, stack } = parseNetwork(text);
  if (stack !== undefined) throw usageError(`${text} belongs to the stack ${stack}, and is removed only with it`);
  await confirm(session, flags, network, `This removes the network ${network}.`);
  const api = await session.api();
  await api.call('deleteNetwork', { params: { network } });
  session.done(`network ${network} removed`);
}
