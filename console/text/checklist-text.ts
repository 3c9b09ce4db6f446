import { language } from './text.ts';

const en = {
  title: 'Get started',
  dismiss: 'Dismiss',
  done: 'Done',
  host: 'Add a second host',
  hostHint: 'If one host fails, its apps can move to another.',
  app: 'Run your first app',
  appHint: 'Start with nginx, or bring your own project.',
  example: 'Example',
  compose: 'Compose file',
  git: 'Git repository',
  domain: 'Set a domain',
  domainHint: 'Routes get a name under it, with HTTPS.',
  domainAction: 'Set domain',
  invite: 'Invite a colleague',
  inviteHint: 'Send a one-time link that creates an account.',
  inviteAction: 'Invite',
};

const zh: typeof en = {
  title: '快速开始',
  dismiss: '不再显示',
  done: '已完成',
  host: '添加第二台主机',
  hostHint: '一台主机故障时，其应用可以迁移到另一台。',
  app: '运行第一个应用',
  appHint: '从 nginx 开始，或部署你自己的项目。',
  example: '示例',
  compose: 'Compose 文件',
  git: 'Git 仓库',
  domain: '设置域名',
  domainHint: '路由会获得其下的子域名，并支持 HTTPS。',
  domainAction: '设置域名',
  invite: '邀请同事',
  inviteHint: '发送用于创建账户的一次性链接。',
  inviteAction: '邀请',
};

/** Works like `t`, for the first-run checklist. */
export const checklistText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
