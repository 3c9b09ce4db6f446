import { language } from './text.ts';

const en = {
  selector: 'Labels, such as tier=web',
  syntax: 'Write rules such as tier=web, tier!=db or tier in (web,api), separated by commas.',
  upgrade: 'Upgrade all',
  restart: 'Restart all',
  rollback: 'Roll back all',
  cluster: 'Cluster',
  target: 'New tag or image',
  targetHint: 'With a tag, such as 1.4, each app keeps its repository. Write an image as REPOSITORY:TAG.',
  parallel: 'Apps at a time',
  keepOpen: 'Keep this dialog open. If you close it, the running rollouts continue and no others start.',
  close: 'Close',
  skipped: 'Skipped',
  'not-started': 'Not started',
  running: 'Running',
  succeeded: 'Succeeded',
  holding: 'Waiting for approval',
  failed: 'Failed',
  unknown: 'Unknown',
};

const zh: typeof en = {
  selector: '标签，例如 tier=web',
  syntax: '请使用 tier=web、tier!=db 或 tier in (web,api) 这样的规则，并用逗号分隔。',
  upgrade: '全部升级',
  restart: '全部重启',
  rollback: '全部回滚',
  cluster: '集群',
  target: '新的镜像标签或镜像',
  targetHint: '只填镜像标签（如 1.4）时，各应用保留自己的仓库。镜像请写成 REPOSITORY:TAG。',
  parallel: '同时处理的应用数',
  keepOpen: '请保持此对话框打开。关闭后，进行中的发布会继续，其余的不会开始。',
  close: '关闭',
  skipped: '已跳过',
  'not-started': '未开始',
  running: '进行中',
  succeeded: '成功',
  holding: '等待确认',
  failed: '失败',
  unknown: '未知',
};

/** Works like `t`, for the actions on many apps, which are not part of the first load. */
export const bulkText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
