import type { Stack } from '../../protocol/schemas/stacks/stack.ts';

/**
 * Returns the URL of each screen, tab and main dialog of the demo mesh, after `#/`, by the name of its picture.
 * Each `@` is followed by a button to click, as its English and Chinese names.
 */
export async function screensOf(url: string, token: string): Promise<Record<string, string>> {
  const get = async <T>(path: string) => {
    const response = await fetch(`${url}/v1/${path}`, { headers: { authorization: `Bearer ${token}` } });
    if (!response.ok) throw new Error(`GET /v1/${path} failed: ${await response.text()}`);
    return (await response.json()) as T;
  };
  const firstId = async (path: string) => (await get<{ items: { id: string }[] }>(path)).items[0]?.id;
  const { deploys = [] } = await get<Stack>('stacks/shop');
  const push = (state: string) =>
    `stacks/shop/pushes/${deploys.find((each) => each.trigger && each.state === state)?.id}`;
  /** A screen and its tabs. `prefix` comes between the screen's URL and a tab's name. */
  const tabs = (name: string, place: string, prefix: string, ids: string) => ({
    [name]: place,
    ...Object.fromEntries(ids.split(' ').map((id) => [`${name}-${id}`, `${place}${prefix}${id}`])),
  });
  const container = await firstId('containers?stack=shop&app=web');
  return {
    home: 'overview',
    ...tabs('new', 'new', '/', 'git template database compose image'),
    'new-template-form': 'new/template/shoal/wordpress',
    'progress-running': `operations/${await firstId('operations?stack=docs')}`,
    'progress-done': push('succeeded'),
    'progress-failed': push('failed'),
    'deploy-form': 'deploy?stack=docs&app=site',
    'stack-form': 'deploy-stack/blog',
    ...tabs('topology', 'topology', '?view=', 'hosts'),
    stacks: 'stacks',
    ...tabs('stack', 'stacks/shop', '/', 'deploys source variables domains logs metrics previews data settings'),
    ...tabs('stack-no-source', 'stacks/ops', '/', 'settings'),
    ...tabs('apps', 'apps', '?tab=', 'databases secrets'),
    ...tabs('app', 'apps/shop/web', '?tab=', 'variables network configuration placement versions operations events'),
    ...tabs('app', 'apps/shop/web', '/', 'logs metrics shell'),
    'app-canary': 'apps/docs/site',
    'app-failing': 'apps/ops/mailer',
    'app-cron': 'apps/ops/sales-report',
    database: 'apps/shop/db',
    ...tabs('container', `containers/${container}`, '/', 'metrics shell events about'),
    ...tabs('images', 'images', '?tab=', 'namespaces upkeep'),
    repository: 'images/shop%2Fweb',
    builds: 'builds',
    'build-form': 'builds/new',
    ...tabs('network', 'network', '?tab=', 'certificates networks'),
    route: `network/shop/web/${await firstId('routes?stack=shop&app=web')}`,
    volumes: 'volumes',
    volume: 'volumes/shop/uploads',
    ...tabs('hosts', 'hosts', '?tab=', 'clusters capacity pools rebalance reboots releases'),
    host: 'hosts/fra-1',
    operations: 'operations',
    operation: `operations/${await firstId('operations?stack=shop')}`,
    events: 'events',
    audit: 'audit',
    users: 'users',
    teams: 'teams',
    team: 'teams/storefront',
    quotas: 'quotas',
    access: 'access',
    account: 'account',
    ...tabs('settings', 'settings', '?tab=', 'domains floating registries forwarding notifications backups api'),
    'dialog-domain': 'stacks/shop/domains@Add route|添加路由',
    'stack-import-env': 'stacks/shop/variables@Import .env|导入 .env',
    'dialog-rollback': 'stacks/shop/deploys@Roll back|回滚',
    'dialog-link': 'stacks/shop/data@Link|关联',
    'dialog-restore': 'stacks/shop/data@Restore$|恢复$',
    'dialog-restore-time': 'stacks/shop/data@Restore to a time|恢复到时间点',
    'dialog-backup-schedule': 'stacks/shop/data@Schedule|计划',
    'dialog-fork': 'stacks/shop/settings@Fork|分叉',
    'dialog-remove-stack': 'stacks/shop/settings@Remove stack|移除堆栈',
    'dialog-stop': 'stacks/shop@Stop|停止',
    'dialog-scale': 'apps/shop/web@Scale|扩缩容',
    'dialog-policies': 'apps/shop/web?tab=configuration@Edit policies|编辑策略',
    'dialog-labels': 'apps?selector=tier%3Dweb@Filter by label|按标签筛选',
    'dialog-host': 'hosts@Add host|添加主机',
    'dialog-channel': 'settings?tab=notifications@Add notification channel|添加通知渠道',
    'deploy-form-options': 'deploy@Placement|放置@Container options|容器选项',
  };
}
