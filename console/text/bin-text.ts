import { fill } from './messages.ts';
import { language } from './text.ts';

const en = {
  bin: 'Bin',
  size: 'Size',
  volumes: 'Volumes',
  deleted: 'will be deleted',
  kept: 'will be kept',
  inBin: 'Stack {name} is in the bin until {date}.',
  undelete: 'Undelete',
  undeleteTitle: 'Undelete {name}?',
  undeleteDescription: 'Starts the stack again as it was, with its data, variables, routes and history.',
  beyondGrants:
    'While a stack is in the bin, you can open its apps to undeploy them, suspend their schedules or delete their routes.',
  takenRoutes: 'These routes are left out, because another stack has taken their address: {routes}',
  moveDescription:
    'Stops the stack and moves it to the bin. You can undelete it for 7 days. Then it is deleted, with the images that it built.',
  skip: 'Skip the bin, and delete it now',
  sourceOnly: 'Delete now only what its source deployed, and keep the rest',
  purge: 'Delete now',
  purgeTitle: 'Delete {name} now?',
  empty: 'Empty the bin',
  emptyTitle: 'Delete all stacks in the bin?',
  losesVolumes: 'The volumes of these stacks are deleted, as was asked when they were removed: {names}',
};

const zh: typeof en = {
  bin: '回收站',
  size: '大小',
  volumes: '卷',
  deleted: '将被删除',
  kept: '将会保留',
  inBin: '堆栈 {name} 在回收站中，保留至 {date}。',
  undelete: '恢复',
  undeleteTitle: '恢复 {name}？',
  undeleteDescription: '按原样重新启动堆栈，包括其数据、变量、路由和历史记录。',
  beyondGrants: '堆栈在回收站中时，您仍可以打开其应用，将其下线、暂停计划或删除路由。',
  takenRoutes: '以下路由的地址已被其他堆栈占用，不会恢复：{routes}',
  moveDescription: '停止堆栈并将其移入回收站。7 天内可以恢复。之后堆栈及其构建的镜像会被删除。',
  skip: '跳过回收站，立即删除',
  sourceOnly: '只立即删除其来源部署的内容，保留其余内容',
  purge: '立即删除',
  purgeTitle: '立即删除 {name}？',
  empty: '清空回收站',
  emptyTitle: '删除回收站中的所有堆栈？',
  losesVolumes: '按照移除时的要求，以下堆栈的卷将被删除：{names}',
};

/** Works like `t`, for the bin. */
export const binText = (key: keyof typeof en, values: Readonly<Record<string, string | number>> = {}): string =>
  fill({ en, zh }[language.value][key], values);
