import type { AccessAction } from '../../../protocol/foundation/actions.ts';
import { linkTo } from '../../store/link.ts';
import type { ActionId } from '../../text/action-text.ts';
import type { MessageKey } from '../../text/messages.ts';

/** What an action is done to. The search asks for one, unless the query names it or there is only one. */
export type SubjectKind =
  'stack' | 'ownStack' | 'gitStack' | 'app' | 'service' | 'job' | 'cronJob' | 'database' | 'host';

/** Something that a user can do, and the place where it is done. The search never performs it. */
export interface Action {
  readonly permission: AccessAction;
  /** Set if a team's developers may not do it. */
  readonly isForAdmins?: true;
  readonly subject?: SubjectKind;
  /** Gets the subject's path, such as `['shop', 'web']`. */
  readonly link: (path: readonly string[]) => string;
  /** The button that gets the focus on that page. */
  readonly control?: MessageKey;
}

type Place = Pick<Action, 'subject' | 'link'>;

const page = (href: string): Place => ({ link: () => `#/${href}` });
const stackTab = (tab: string, subject: SubjectKind = 'stack'): Place => ({
  subject,
  link: (path) => linkTo(['stacks', ...path, tab]),
});
const panel = (subject: SubjectKind, ...view: readonly string[]): Place => ({
  subject,
  link: (path) => linkTo(['apps', ...path, ...view]),
});
const appTab = (tab: string): Place => ({ subject: 'app', link: (path) => linkTo(['apps', ...path], { tab }) });
const deployForm = (subject: SubjectKind, mode?: 'cron'): Place => ({
  subject,
  link: ([stack, app]) => linkTo(['deploy'], { stack, app, mode }),
});
const host: Place = { subject: 'host', link: (path) => linkTo(['hosts', ...path]) };

const action = (permission: AccessAction, place: Place, control?: MessageKey): Action => ({
  permission,
  ...place,
  ...(control && { control }),
});

/** The actions that the search finds. Of two that match equally well, the earlier one comes first. */
export const actions: Readonly<Record<ActionId, Action>> = {
  restore: action('backup.restore', stackTab('data'), 'link.restore'),
  backUp: action('backup.create', stackTab('data'), 'link.backUp'),
  scheduleBackups: action('backup.schedule', stackTab('data'), 'link.schedule'),
  variables: action('stack.deploy', stackTab('variables', 'ownStack')),
  secret: action('secret.set', page('apps?tab=secrets'), 'secret.create'),
  addCronJob: action('app.deploy', deployForm('ownStack', 'cron')),
  editCronJob: action('app.put', panel('cronJob'), 'cron.edit'),
  runJob: action('app.deploy', panel('job'), 'run.start'),
  logs: action('read', stackTab('logs')),
  metrics: action('read', stackTab('metrics')),
  shell: action('shell.open', panel('service', 'shell')),
  addRoute: action('route.put', stackTab('domains'), 'route.add'),
  protectRoute: action('route.put', stackTab('domains')),
  deploy: action('stack.deploy', page('new')),
  deployCommit: action('git-stack.put', stackTab('overview', 'gitStack'), 'link.deployHead'),
  editApp: action('app.deploy', deployForm('app')),
  rollBack: action('stack.deploy', stackTab('deploys', 'ownStack'), 'kind.rollback'),
  rollBackApp: action('app.rollback', panel('service'), 'kind.rollback'),
  restart: action('app.restart', stackTab('overview'), 'container.restart'),
  stop: action('container.power', stackTab('overview'), 'container.stop'),
  start: action('container.power', stackTab('overview'), 'container.start'),
  scale: action('app.scale', panel('service'), 'scale.action'),
  autoscale: action('autoscale.set', panel('service'), 'autoscale.action'),
  updates: action('updates.set', stackTab('updates')),
  previews: action('previews.set', stackTab('previews', 'gitStack')),
  addDatabase: action('database.create', page('new/database')),
  connectDatabase: action('shell.open', panel('database'), 'link.shell'),
  importDump: action('database.import', panel('database'), 'link.import'),
  downloadDump: action('shell.open', panel('database'), 'link.dump'),
  upgradeDatabase: action('database.upgrade', panel('database'), 'kind.upgrade'),
  addVolume: action('volume.create', page('volumes'), 'volume.create'),
  share: { ...action('owner.set', stackTab('overview', 'ownStack'), 'link.share'), isForAdmins: true },
  fork: action('backup.restore', stackTab('settings', 'ownStack'), 'link.fork'),
  rename: action('stack.rename', stackTab('settings', 'ownStack')),
  removeStack: action('stack.delete', stackTab('settings'), 'kind.stack-remove'),
  removeApp: action('app.delete', appTab('configuration'), 'app.delete'),
  undelete: action('stack.delete', page('stacks')),
  invite: action('invitation.create', page('users')),
  token: action('read', page('account')),
  password: action('read', page('account')),
  alerts: action('notification-channel.put', page('settings?tab=notifications')),
  backupTarget: action('backup-target.put', page('settings?tab=backups')),
  certificates: action('acme.put', page('network?tab=certificates')),
  registryLogin: action('upstream.put', page('settings?tab=registries')),
  addHost: action('token.create', page('hosts'), 'host.add'),
  drain: { ...action('host.drain', host, 'drain.action'), isForAdmins: true },
  reboot: action('reboot.start', page('hosts?tab=reboots')),
  upgrade: action('mesh-upgrade.start', page('hosts?tab=releases')),
};
