import { fill } from './messages.ts';
import { language } from './text.ts';

const en = {
  fork: 'Fork',
  forkOf: 'Fork of {source}',
  title: 'Fork {source}',
  description: 'Copies the stack as it runs, with its data and its linked databases. Its containers pause briefly.',
  name: 'Name of the fork',
  secrets: 'Secrets to copy',
  secretsHint: 'The passwords of its databases are always copied. Other secrets get random values.',
  ttlHint: 'Empty keeps the fork until you remove it.',
  source: 'Source',
  dataAt: 'Data from',
  limits: 'Limits',
  noLimits: 'None',
  changeLimits: 'Change limits',
  limitsHint:
    "The fork has production's data. Without these limits, it can send mail or charge cards as production does.",
  'limit.cron': 'Cron jobs are suspended',
  'limit.network': 'No route out',
  'limit.url': 'URLs for team members only',
  withheld: 'Secrets with random values',
  notCopied: 'Not copied',
  removeDescription: 'This deletes the fork with its databases and all its data. Its source does not change.',
  copiesData: 'Start new previews with a copy of the data',
  copiesDataHint:
    'Anyone who can push a branch can then run code on that data. Such previews have the limits of a fork. Pull requests from forked repositories never get data. Only a team admin can turn this on.',
  data: 'Data',
  dataCopied: 'A copy of the parent',
  dataEmpty: 'Empty',
};

const zh: typeof en = {
  fork: '分叉',
  forkOf: '{source} 的分叉',
  title: '分叉 {source}',
  description: '按当前运行状态复制堆栈及其数据和关联的数据库。其容器会短暂暂停。',
  name: '分叉名称',
  secrets: '要复制的密钥',
  secretsHint: '其数据库的密码总会被复制。其他密钥会获得随机值。',
  ttlHint: '留空则保留该分叉，直到你将其移除。',
  source: '来源',
  dataAt: '数据时间',
  limits: '限制',
  noLimits: '无',
  changeLimits: '更改限制',
  limitsHint: '分叉含有生产数据。没有这些限制，它可能像生产环境一样发送邮件或扣款。',
  'limit.cron': '定时任务已暂停',
  'limit.network': '禁止向外连接',
  'limit.url': 'URL 仅限团队成员访问',
  withheld: '使用随机值的密钥',
  notCopied: '未复制',
  removeDescription: '这将删除分叉及其数据库和全部数据。其来源不会改变。',
  copiesData: '新预览使用数据的副本启动',
  copiesDataHint:
    '任何能推送分支的人都可以在这些数据上运行代码。这类预览带有分叉的限制。来自复刻仓库的拉取请求永远不会获得数据。只有团队管理员可以开启。',
  data: '数据',
  dataCopied: '父堆栈的副本',
  dataEmpty: '空',
};

/** Works like `t`, for the screens of forks, which are not part of the first load. */
export const forkText = (key: keyof typeof en, values: Readonly<Record<string, string | number>> = {}): string =>
  fill({ en, zh }[language.value][key], values);
