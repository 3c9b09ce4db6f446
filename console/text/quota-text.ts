import { language } from './text.ts';

const texts = {
  title: { en: 'Quotas and usage', zh: '配额与用量' },
  team: { en: 'Team', zh: '团队' },
  noTeams: { en: 'No teams yet', zh: '还没有团队' },
  noTeamsHint: { en: 'Quotas and usage apply to what teams own.', zh: '配额和用量针对团队拥有的资源。' },
  memoryBytes: { en: 'Memory', zh: '内存' },
  cpuMilli: { en: 'CPU cores', zh: 'CPU 核心' },
  containers: { en: 'Containers', zh: '容器' },
  imageBytes: { en: 'Image storage', zh: '镜像存储' },
  storage: { en: 'Storage', zh: '存储' },
  volumes: { en: 'Volumes', zh: '卷' },
  volumeBytes: { en: 'Volume storage', zh: '卷存储' },
  backupBytes: { en: 'Backup storage', zh: '备份存储' },
  builds: { en: 'Concurrent builds', zh: '并发构建' },
  defaultMemoryBytes: { en: 'Default memory limit of a container', zh: '容器的默认内存上限' },
  defaultCpuMilli: { en: 'Default CPU limit of a container', zh: '容器的默认 CPU 上限' },
  withoutLimits: { en: 'Some apps have no limits. Deploy them again.', zh: '部分应用没有资源上限，请重新部署。' },
  setQuotas: { en: 'Set quotas', zh: '设置配额' },
  quotasHint: {
    en: 'An empty quota is unlimited. Lowering a quota stops nothing.',
    zh: '留空表示不限制。降低配额不会停止任何容器。',
  },
  usage: { en: 'Usage', zh: '用量' },
  month: { en: 'Month', zh: '月份' },
  thisMonth: { en: 'This month', zh: '本月' },
  allTeams: { en: 'All teams', zh: '所有团队' },
  detail: { en: 'Detail', zh: '明细' },
  byTeam: { en: 'By team', zh: '按团队' },
  byApp: { en: 'By app', zh: '按应用' },
  byDay: { en: 'By app and day', zh: '按应用和日期' },
  day: { en: 'Day (UTC)', zh: '日期（UTC）' },
  other: { en: 'Storage and other', zh: '存储及其他' },
  memoryGibHours: { en: 'Memory (GiB-hours)', zh: '内存（GiB·小时）' },
  cpuHours: { en: 'CPU (core-hours)', zh: 'CPU（核·小时）' },
  storageGibDays: { en: 'Images (GiB-days)', zh: '镜像（GiB·天）' },
  volumeGibDays: { en: 'Volumes (GiB-days)', zh: '卷（GiB·天）' },
  backupGibDays: { en: 'Backups (GiB-days)', zh: '备份（GiB·天）' },
  buildHours: { en: 'Builds (hours)', zh: '构建（小时）' },
  cost: { en: 'Cost', zh: '费用' },
  noUsage: { en: 'No usage in this month', zh: '该月没有用量' },
  noUsageHint: { en: 'Usage appears within 5 minutes.', zh: '用量会在 5 分钟内显示。' },
  truncated: {
    en: 'Only the first rows are shown. The CSV file has all of them.',
    zh: '仅显示前面的部分行，CSV 文件包含全部数据。',
  },
  download: { en: 'Download CSV', zh: '下载 CSV' },
  setPrices: { en: 'Set prices', zh: '设置价格' },
};

export type QuotaTextKey = keyof typeof texts;

/** Works like `t`, for the messages of the quotas screen. */
export const quotaText = (key: QuotaTextKey): string => texts[key][language.value];
