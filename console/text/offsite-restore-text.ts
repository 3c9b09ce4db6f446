import { language } from './text.ts';

const en = {
  restoreVolume: 'Restore a backup',
  source: 'Volume that was backed up',
  sourceHint: 'It may have been deleted.',
  find: 'Find backups',
  none: 'No off-site backup has this volume.',
  backup: 'Backup',
  afterLoss: 'after a reset or a loss of data',
  destination: 'Restore as',
  replaces: 'If this volume exists, its data is replaced and its containers restart.',
  report: 'Restore from an off-site backup',
  volumes: 'Restored volumes',
  paused: 'Backups, cron jobs, git polling and all changes to outside systems are paused.',
  resume: 'Resume',
  resumeDescription:
    'This starts backups, cron jobs, git polling, changes to outside systems, and the apps that write to NFS or plugin volumes. Stop the old mesh first. Otherwise both meshes do that work.',
  working: 'In progress',
  blocked: 'Not running',
  delegation: 'At your DNS provider, replace the records of all old name servers with these.',
  dns: 'DNS records to change. Behind NAT, use the public address.',
};

const zh: typeof en = {
  restoreVolume: '恢复备份',
  source: '已备份的卷',
  sourceHint: '该卷可以已被删除。',
  find: '查找备份',
  none: '没有异地备份包含此卷。',
  backup: '备份',
  afterLoss: '重置或数据丢失之后',
  destination: '恢复为',
  replaces: '如果该卷已存在，其数据将被替换，其容器将重启。',
  report: '从异地备份恢复',
  volumes: '已恢复的卷',
  paused: '备份、定时任务、git 轮询以及对外部系统的所有更改均已暂停。',
  resume: '继续',
  resumeDescription:
    '这将启动备份、定时任务、git 轮询、对外部系统的更改，以及写入 NFS 或插件卷的应用。请先停止原网格，否则两个网格都会执行这些工作。',
  working: '进行中',
  blocked: '未运行',
  delegation: '请在 DNS 服务商处，用以下记录替换所有旧名称服务器的记录。',
  dns: '需要更改的 DNS 记录。位于 NAT 之后时，请使用公网地址。',
};

/** Works like `t`, for restores from off-site backups, which are not part of the first load. */
export const offsiteRestoreText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
