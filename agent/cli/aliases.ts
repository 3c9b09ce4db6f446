import { parseArgs } from 'node:util';
import type { Command } from 'commander';
import { closestName } from '../../protocol/closest-name.ts';

/**
 * The names of earlier releases, and what replaces them on a command line. They keep working, but help, completion,
 * messages and docs use only the current names. The longest matching name applies.
 */
export const OLD_NAMES: Readonly<Record<string, string>> = {
  'access-token': 'token',
  'access-token create': 'token create --type personal',
  'access-token ls': 'token ls --type personal,robot,session',
  'access-token revoke': 'token revoke --type personal,robot,session',
  acme: 'cert acme',
  autoscale: 'app autoscale',
  ca: 'cert ca',
  capacity: 'host capacity',
  changes: 'event changes',
  cluster: 'host cluster',
  console: 'mesh console',
  'console unset': 'mesh console rm',
  cp: 'container cp',
  credential: 'token',
  'credential create': 'token create --type mesh',
  'credential ls': 'token ls --type mesh',
  'credential revoke': 'token revoke --type mesh',
  cron: 'job cron',
  stack: 'app stack',
  'ingress dns': 'dns',
  key: 'mesh key',
  'log-forward': 'mesh log-forward',
  member: 'host',
  'member evict': 'host rm --evict',
  'member ls': 'host ls --members',
  namespace: 'image namespace',
  oidc: 'user oidc',
  'oidc off': 'user oidc rm',
  'port-forward': 'container port-forward',
  quota: 'team quota',
  rebalance: 'host rebalance',
  recording: 'audit recording',
  restore: 'backup restore',
  rm: 'app rm',
  shell: 'container shell',
  'ssh-key': 'user ssh-key',
  top: 'host top',
  upstream: 'image upstream',
  version: 'app version',
  whoami: 'context whoami',
  why: 'op why',
};

/** The verbs that users know from other tools. They are accepted wherever they are not taken. */
export const VERB_ALIASES: Readonly<Record<string, readonly string[]>> = {
  ls: ['list'],
  rm: ['remove', 'delete'],
  show: ['inspect'],
  create: ['add'],
  add: ['create'],
  update: ['set'],
  revoke: ['rm'],
};

/** The top-level commands that users also look for under `shoal app`. */
const APP_VERBS = ['deploy', 'logs', 'ps', 'restart', 'rollback'];

/** Maps the first one or two words of a command line to their replacement. */
const REPLACEMENTS = new Map([
  ...APP_VERBS.map((verb) => [`app ${verb}`, verb] as const),
  ...Object.entries(OLD_NAMES).flatMap(([old, current]) => {
    const verb = old.slice(old.lastIndexOf(' ') + 1);
    return [verb, ...(VERB_ALIASES[verb] ?? [])].map((each) => [old.slice(0, -verb.length) + each, current] as const);
  }),
]);

/** Rewrites a command line to the current names. Global flags may stand before or between the names. */
export function expandAliases(program: Command, argv: readonly string[]): readonly string[] {
  if (argv.length === 0) return ['help'];
  const withValues = program.options.filter(({ required }) => required);
  const options = Object.fromEntries(withValues.map((flag) => [flag.name(), { type: 'string' } as const]));
  const { tokens } = parseArgs({ args: [...argv], options, strict: false, tokens: true });
  const words = tokens.filter((token) => token.kind === 'positional');
  if (words.length === 0) return argv.map((arg) => (arg === '--version' || arg === '-V' ? 'version' : arg));
  const isHelp = words[0]?.value === 'help';
  const [first, second] = isHelp ? words.slice(1) : words;
  // Alone, this word prints the version of the CLI.
  if (first === undefined || (first.value === 'version' && second === undefined && !isHelp)) return argv;
  const ofPair = second && REPLACEMENTS.get(`${first.value} ${second.value}`);
  const current = ofPair ?? REPLACEMENTS.get(first.value);
  if (current === undefined) return argv;
  const rest = second && ofPair ? argv.toSpliced(second.index, 1) : argv;
  return rest.toSpliced(first.index, 1, ...(isHelp ? withoutFlags(current) : current).split(' '));
}

const withoutFlags = (commandLine: string): string => commandLine.replace(/ --.*/, '');

/** Returns the command that a mistyped top-level name probably means. An old name yields its current one. */
export function closestCommand(typed: string, names: readonly string[]): string | undefined {
  const name = closestName(typed, [...names, ...Object.keys(OLD_NAMES)]);
  return name && withoutFlags(OLD_NAMES[name] ?? name);
}
