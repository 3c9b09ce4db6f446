import { language } from './text.ts';

const en = {
  deploys: 'Deploys:',
  missing: 'Hosts that did not respond and are not included:',
  replicas: 'Current replicas',
  byReplica: ' by replica',
  none: 'Usage is recorded for containers that run for at least 10 seconds.',
};

const zh: typeof en = {
  deploys: '部署：',
  missing: '未响应且未计入的主机：',
  replicas: '当前副本',
  byReplica: '（按副本）',
  none: '容器运行至少 10 秒后才会记录用量。',
};

/** Works like `t`, for an app's charts. */
export const chartText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
