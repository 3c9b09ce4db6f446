import { language } from './text.ts';

const en = {
  restore: 'Restore',
  waiting: 'Nothing is scheduled until the old hosts have rejoined. Run this on each one, with a join token:',
  finish: 'Stop waiting',
  finishDescription: 'The replicas of the missing hosts will start on other hosts, even if they still run there.',
  backedUpAt: 'Backup of',
  missingHosts: 'Missing hosts',
  matched: 'Matched containers',
  unmatched: 'These containers do not match the backup, and keep running. Deploy their apps again, then remove them.',
  paused: 'app paused',
  'unknown-app': 'unknown app',
  'other-version': 'other version',
  'extra-replica': 'extra replica',
  'unknown-run': 'unknown run',
  report: 'Restore report',
  volumes: 'Restored volumes',
  workPaused: 'Backups, cron jobs, git polling and all changes to outside systems are paused.',
  resume: 'Resume',
  resumeDescription:
    'This starts backups, cron jobs, git polling, changes to outside systems, and the apps that write to NFS or plugin volumes. Stop the old mesh first. Otherwise both meshes do that work.',
  working: 'In progress',
  blocked: 'Not running',
  delegation: 'At your DNS provider, replace the records of all old name servers with these.',
  dns: 'DNS records to change. Behind NAT, use the public address.',
};

const zh: typeof en = {
  restore: '恢复',
  waiting: '在原有主机重新加入之前不会进行调度。请在每台主机上使用加入令牌运行：',
  finish: '停止等待',
  finishDescription: '缺失主机上的副本将在其他主机上启动，即使它们仍在原主机上运行。',
  backedUpAt: '备份时间',
  missingHosts: '缺失的主机',
  matched: '已匹配的容器',
  unmatched: '这些容器与备份不匹配，将继续运行。请重新部署其应用，然后删除它们。',
  paused: '应用已暂停',
  'unknown-app': '未知应用',
  'other-version': '其他版本',
  'extra-replica': '多余副本',
  'unknown-run': '未知运行',
  report: '恢复报告',
  volumes: '已恢复的卷',
  workPaused: '备份、定时任务、git 轮询以及对外部系统的所有更改均已暂停。',
  resume: '继续',
  resumeDescription:
    '这将启动备份、定时任务、git 轮询、对外部系统的更改，以及写入 NFS 或插件卷的应用。请先停止原网格，否则两个网格都会执行这些工作。',
  working: '进行中',
  blocked: '未运行',
  delegation: '请在 DNS 服务商处，用以下记录替换所有旧名称服务器的记录。',
  dns: '需要更改的 DNS 记录。位于 NAT 之后时，请使用公网地址。',
};

/** Works like `t`, for the restore of a whole mesh, which is not part of the first load. */
export const meshRestoreText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
