import { language } from './text.ts';

const texts = {
  title: { en: 'Shared limits', zh: '共享限额' },
  limit: { en: 'Limit', zh: '限额' },
  total: { en: 'Whole mesh', zh: '总用量' },
  holders: { en: 'Largest use, and its share', zh: '最大用量及其份额' },
  team: { en: 'Team', zh: '团队' },
  user: { en: 'User', zh: '用户' },
  'catalog-memory': {
    en: 'Versions, configuration files, secrets and other records',
    zh: '版本、配置文件、密钥和其他记录',
  },
  'catalog-disk': { en: 'Image tags and manifests', zh: '镜像标签和清单' },
  'catalog-records': { en: 'The number of all records', zh: '所有记录的数量' },
  'request-history': { en: 'Operations, and responses that are kept for retries', zh: '操作以及为重试保留的响应' },
  'job-runs': { en: 'The runs that jobs may keep', zh: '任务可保留的运行记录' },
  deletions: { en: 'Records deleted in the last 2 hours', zh: '最近 2 小时内删除的记录' },
  'deleted-values': { en: 'Copies of deleted records', zh: '已删除记录的副本' },
  events: { en: 'Events in the timeline', zh: '时间线中的事件' },
  stacks: { en: 'Stacks', zh: '堆栈' },
  clusters: { en: 'Clusters', zh: '集群' },
  networks: { en: 'Named networks', zh: '命名网络' },
  routes: { en: 'Routes and their ports', zh: '路由及其端口' },
  'floating-addresses': { en: 'Floating addresses on the LAN', zh: '局域网中的浮动地址' },
  'app-addresses': { en: 'One address per app', zh: '每个应用一个地址' },
  namespaces: { en: 'Image namespaces with settings', zh: '带有设置的镜像命名空间' },
  repositories: { en: 'Repositories with settings', zh: '带有设置的仓库' },
  'image-operations': { en: 'Running image operations', zh: '正在运行的镜像操作' },
  users: { en: 'User accounts', zh: '用户账号' },
  'personal-tokens': { en: 'Personal tokens', zh: '个人令牌' },
  robots: { en: 'Robot tokens', zh: '机器人令牌' },
};

/** Works like `t`, for the panel of shared limits. */
export const sharedLimitText = (key: keyof typeof texts): string => texts[key][language.value];
