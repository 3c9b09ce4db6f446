import { linkTo } from '../store/link.ts';
import type { MessageKey } from '../text/messages.ts';

/** The place in the console that does what a CLI command does. `name` fills the placeholder of `label`. */
export interface CommandLink {
  readonly href: string;
  readonly label: MessageKey;
  readonly name?: string;
  /** The button or tab to use on that page. */
  readonly control?: MessageKey;
}

/** Gets the parts of the command's argument, such as `['shop', 'web']`. */
type Target = (path: readonly string[]) => CommandLink;

const page = (href: string, label: MessageKey) => (): CommandLink => ({ href: `#/${href}`, label });
const open = (screen: string, path: readonly string[], ...tab: readonly string[]): CommandLink => ({
  href: linkTo([screen, ...path, ...tab]),
  label: 'link.open',
  name: path.join('/'),
});
const workload = (path: readonly string[], ...tab: readonly string[]) =>
  open(path.length > 1 ? 'apps' : 'stacks', path, ...tab);
const ofStack =
  (tab: string, label: MessageKey): Target =>
  ([name = '']) => ({ href: linkTo(['stacks', name, tab]), label });

/**
 * In a pattern, `@` stands for a name, of which the first is the argument. A command with other flags has no link, because the
 * console may lack that option. The label names the action if a message may not.
 */
const targets: readonly (readonly [pattern: string, Target])[] = [
  ['op (show|watch) @', (path) => ({ ...open('operations', path), label: 'link.operation' })],
  ['op cancel @', (path) => ({ ...open('operations', path), label: 'operation.cancel' })],
  ['rollout (show|continue|resume) @', (path) => ({ ...workload(path), label: 'link.rollout' })],
  ['(logs|job logs) @( \\w+)?', (path) => ({ ...workload(path, 'logs'), label: 'overview.logs' })],
  ['((stack )?ps|(app|stack) show|(job|route) ls) @', workload],
  ['route logs @ --status 5xx', (path) => ({ ...workload(path, 'logs'), label: 'overview.logs' })],
  [
    'deploy @ --from latest --memory SIZE',
    (path) => ({ href: linkTo(['deploy'], { stack: path[0], app: path[1] }), label: 'link.memory' }),
  ],
  ['stack (history|deploy|rollback) @', ofStack('deploys', 'link.deploys')],
  ['(backup (ls|create|drill)|volume ls) @( --history)?', ofStack('data', 'link.data')],
  ['stack env ls @', (path) => workload(path, 'variables')],
  ['db show @|db create @ --engine ENGINE', (path) => open('apps', path)],
  ['team show @', (path) => open('teams', path)],
  ['volume show @', (path) => open('volumes', path)],
  ['host (show|df) @', (path) => open('hosts', path)],
  ['build (show|logs) @( \\w+)?', (path) => (path.length > 1 ? open('builds', path) : page('builds', 'nav.builds')())],
  ['host ls|top', page('hosts', 'nav.hosts')],
  ['status', page('', 'nav.home')],
  ['op ls', page('operations', 'nav.operations')],
  ['stack ls( --bin)?|stack undelete @', page('stacks', 'nav.stacks')],
  ['build ls', page('builds', 'nav.builds')],
  ['db ls', page('apps?tab=databases', 'database.many')],
  ['route (ls|show [\\w-]+)', page('network', 'network.tab.routes')],
  ['cert (ls|retry|ca)', page('network?tab=certificates', 'network.tab.certificates')],
  ['route hosts|dns check @', page('settings?tab=domains', 'nav.domains')],
  ['network floating (ls|rm|set)', page('settings?tab=floating', 'nav.floating')],
  ['network create @', page('network?tab=networks', 'network.tab.networks')],
  ['event ls', page('events', 'nav.events')],
  ['team shared-limits', page('quotas', 'nav.quotas')],
  ['agent restore resume', page('settings?tab=backups', 'link.resume')],
  ['image ls( --replicated)?', page('images', 'nav.images')],
  ['image (df|verify)', page('images?tab=upkeep', 'images.tab.upkeep')],
  ['notify silence ls', page('settings?tab=notifications', 'nav.notifications')],
  ['backup (ls|create|schedule|show @|target check @)|agent restore show', page('settings?tab=backups', 'nav.backups')],
  ['token ls|mesh key show', page('access', 'nav.access')],
  ['mesh upgrade( RELEASE| --allow-(downgrade|unverified))', page('hosts?tab=releases', 'hosts.tab.releases')],
  ['host reboot', page('hosts?tab=reboots', 'hosts.tab.reboots')],
  ['user totp add|token create NAME --registry-only', page('account', 'nav.account')],
  ['stack template ls', page('templates', 'link.templates')],
  ['image ls @', (path) => open('images', [path.join('/')])],
];

/**
 * The page of each declared resource, by the name of a setting or the command of a collection. Its form has every field of the
 * declaration, so any flag will do.
 */
const resourcePages: readonly (readonly [resources: string, () => CommandLink])[] = [
  ['notify|smtp|heartbeat', page('settings?tab=notifications', 'nav.notifications')],
  ['backup target|default-backups', page('settings?tab=backups', 'nav.backups')],
  ['dns|ingress', page('settings?tab=domains', 'nav.domains')],
  ['floating-range', page('settings?tab=floating', 'nav.floating')],
  ['image upstream', page('settings?tab=registries', 'nav.registries')],
  ['mesh log-forward', page('settings?tab=forwarding', 'forward.many')],
  ['acme', page('network?tab=certificates', 'network.tab.certificates')],
  ['image-(limits|cleanup|bucket)', page('images?tab=upkeep', 'images.tab.upkeep')],
  ['host pool', page('hosts?tab=pools', 'hosts.tab.pools')],
  ['reboot-window', page('hosts?tab=reboots', 'hosts.tab.reboots')],
  ['release-key', page('hosts?tab=releases', 'hosts.tab.releases')],
  ['oidc|sign-in-policy', page('users', 'nav.users')],
  ['console', page('access', 'nav.access')],
  ['audit', page('audit', 'nav.audit')],
  ['prices', page('quotas', 'nav.quotas')],
  ['stack-defaults', page('stacks', 'nav.stacks')],
  ['stack template library', page('templates', 'link.templates')],
  ['volume plugin', page('volumes', 'nav.volumes')],
];

/** Opens the page of the command's argument. If the command has only a placeholder, or no argument, it opens the list. */
const itemOr =
  (list: () => CommandLink, screen: string, partCount: number) =>
  (...tab: readonly string[]): Target =>
  (path) =>
    path.length === partCount ? open(screen, path, ...tab) : list();
const app = itemOr(page('apps', 'nav.apps'), 'apps', 2)();
const database = itemOr(page('apps?tab=databases', 'database.many'), 'apps', 2)();
const volume = itemOr(page('volumes', 'nav.volumes'), 'volumes', 2)();
const host = itemOr(page('hosts', 'nav.hosts'), 'hosts', 1)();
const team = itemOr(page('teams', 'nav.teams'), 'teams', 1)();
const stack = itemOr(page('stacks', 'nav.stacks'), 'stacks', 1);
const stackForm = itemOr(page('stacks', 'nav.stacks'), 'deploy-stack', 1)();
const appSettings: Target = (path) =>
  path.length === 2 ? { ...app(path), href: linkTo(['apps', ...path], { tab: 'configuration' }) } : app(path);

const appDomains: Target = (path) =>
  path.length === 2 ? { ...app(path), href: linkTo(['apps', ...path], { tab: 'network' }) } : app(path);

/** The button or tab that does what a command does. The command's flags must match `flags`, because the console lacks the others. */
const controls: readonly (readonly [command: string, Target, control: MessageKey, flags?: string])[] = [
  ['restart', (path) => (path.length === 1 ? stack()(path) : app(path)), 'kind.restart'],
  ['scale', app, 'kind.scale'],
  ['run', app, 'run.start'],
  ['job stop', app, 'run.stop'],
  ['logs', app, 'app.tab.logs', '|--since'],
  ['app undeploy', app, 'undeploy.action'],
  ['route rm', appDomains, 'action.delete'],
  ['app rm', appSettings, 'app.delete'],
  ['app set', appSettings, 'nav.settings', '--metrics'],
  ['deploy', app, 'app.deployVersion', '|--(healthy-deadline|pids-limit|allow-workers)'],
  ['secret set', page('apps?tab=secrets', 'secret.many'), 'secret.create'],
  ['db create', page('new/database', 'nav.new'), 'link.database', '|--engine'],
  ['db ha', database, 'link.haOn'],
  ['db ha', database, 'link.haOff', '--off( --force)?'],
  ['db link', database, 'link.link', '|--env|--replace'],
  ['db unlink', database, 'link.unlink'],
  ['db dump', database, 'link.dump'],
  ['db import', database, 'link.import'],
  ['db shell', database, 'link.shell'],
  ['db upgrade', database, 'kind.upgrade'],
  ['db rotate-password', database, 'link.rotate'],
  ['db rm', database, 'link.removeDatabase', '|--volumes'],
  ['volume ls', stack('data'), 'nav.data'],
  ['volume create', page('volumes', 'nav.volumes'), 'volume.create'],
  ['volume set', volume, 'volume.update', '|--(standby|no-standby|no-auto-failover|no-backup|failover)'],
  ['volume move', volume, 'volume.move', '|--to'],
  ['volume failover', volume, 'standby.failOver'],
  ['volume reset', volume, 'volume.reset'],
  ['volume rm', volume, 'volume.delete'],
  ['backup create', stack('data'), 'link.backUp', '--only|--to'],
  ['backup schedule', stack('data'), 'link.schedule', '|--off|--to'],
  ['backup upload', page('settings?tab=backups', 'nav.backups'), 'link.upload', '|--accept-needs'],
  ['restore', stack('data'), 'link.restore', '|--as|--only'],
  [
    'stack deploy',
    stackForm,
    'link.redeploy',
    '--(prune|pull|auto-ports|healthy-deadline|profile|git|route|unset|remove-route)',
  ],
  ['stack deploy', stack(), 'link.deployHead', '--head'],
  ['stack env (set|rm)', stack('variables'), 'link.variables', '|--env-file'],
  ['stack updates (ls|set|run)', stack('updates'), 'link.updates', '|--(on|window|secret|min-age|digest)( --force)?'],
  ['stack preview (set|approve)', stack('previews'), 'link.previews', '|--enable'],
  ['stack (forge|webhook|disconnect)', stack('settings'), 'nav.settings', '|--token-secret|--type --forge-url'],
  ['stack fork', stack('settings'), 'link.fork', '|--secret|--allow-missing'],
  ['stack promote', stack('settings'), 'link.promote', '--(deploy|env|route|file)'],
  ['stack transfer', stack(), 'link.share'],
  ['stack rm', stack('settings'), 'kind.stack-remove', '|--volumes'],
  ['host add', host, 'host.add', '|--worker'],
  ['host drain', host, 'drain.action', '|--move-volumes'],
  ['host uncordon', host, 'host.uncordon'],
  ['host rm', host, 'host.remove', '|--force'],
  ['host set', host, 'host.labels', '--label'],
  ['image set', page('images', 'nav.images'), 'repository.settings', '--immutable-tags'],
  ['team member (set|rm)', team, 'link.members'],
];

/** Starts in lower case, unlike a placeholder such as STACK/APP. */
const NAME = '([a-z\\d][\\w./-]*)';
const patterns = targets.map(([pattern, target]) => {
  const source = pattern.replaceAll('(', '(?:').replaceAll('@', NAME);
  return [new RegExp(`^shoal (?:${source})$`), target] as const;
});

/** Finds the control of a command. The value of a flag must be a placeholder, because a link would hide any other. */
function controlLink(command: string): CommandLink | undefined {
  const [, words = '', options = ''] = /^shoal (.+?)((?: --[a-z-]+(?: [A-Z]\S*)?)*)$/.exec(command) ?? [];
  const given = options.match(/--[a-z-]+/g)?.join(' ') ?? '';
  for (const [name, target, control, flags = ''] of controls) {
    const match = new RegExp(`^${name}(?: (?<argument>\\w\\S*))?(?: \\w[^\\s=]*)*$`).exec(words);
    if (!match || !new RegExp(`^(${flags})$`).test(given)) continue;
    const { argument = '' } = match.groups ?? {};
    return { ...target(/^[a-z\d][a-z\d_./-]*$/.test(argument) ? argument.split('/') : []), control };
  }
  return undefined;
}

const RESTORE = new RegExp(
  `^shoal restore ${NAME}(?: --only ${NAME}(?: --at (latest))?| --backup (bk_\\w+)( --allow-shared)?)$`,
);

/** Opens the restore dialog with the values of the command. The stack's Data tab reads them from the URL. */
function restoreLink(command: string): CommandLink | undefined {
  const [, name, only, at, restore = 'latest', shared] = RESTORE.exec(command) ?? [];
  if (name === undefined) return undefined;
  const href = linkTo(['stacks', name, 'data'], { restore, only, at, shared: shared && 'true' });
  return { href, label: 'link.open', name, control: 'link.restore' };
}

function resourceLink(command: string): CommandLink | undefined {
  const [, setting, collection] =
    /^shoal (?:setting (?:set|show) (\S+)|(.+?) (?:ls|show|set|rm)\b)/.exec(command) ?? [];
  return resourcePages.find(([resources]) => new RegExp(`^(${resources})$`).test(setting ?? collection ?? ''))?.[1]();
}

/** Returns the screen that replaces a command, or undefined if only a terminal can run it. */
export function commandLink(command: string): CommandLink | undefined {
  for (const [pattern, target] of patterns) {
    const match = pattern.exec(command);
    if (match) return target((match.slice(1).find(Boolean) ?? '').split('/'));
  }
  return restoreLink(command) ?? controlLink(command) ?? resourceLink(command);
}
