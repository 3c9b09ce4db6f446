import { fill } from './messages.ts';
import { language } from './text.ts';

const en = {
  none: 'A snapshot copies the volumes and linked databases of the stack at one instant.',
  takeDescription: 'This pauses the containers that write to the volumes and linked databases, for at most 10 seconds.',
  stop: 'Stop the containers instead of pausing them',
  beforeReleaseCommand: 'Before the release command of {app}',
  incomplete: 'Incomplete. It has lost: {names}',
  restoreDescription: 'This replaces the data with the snapshot from {time}, and restarts the apps that mount it.',
  lastWithData: 'The last one before a volume was reset or lost most of its data',
  replaces: 'Volumes: {names}',
  database: 'Database {name}',
  restoreIfOwn: 'Restore it if only this stack uses it',
  include: 'Restore it, also for its other users',
  skip: 'Leave it as it is',
};

const zh: Record<keyof typeof en, string> = {
  none: '快照会复制堆栈的卷和关联数据库在同一时刻的数据。',
  takeDescription: '这会暂停写入这些卷和关联数据库的容器，最长 10 秒。',
  stop: '停止容器，而不是暂停',
  beforeReleaseCommand: '{app} 的发布命令之前',
  incomplete: '不完整。已丢失：{names}',
  restoreDescription: '这会用 {time} 的快照替换数据，并重启挂载这些数据的应用。',
  lastWithData: '某个卷被重置或丢失大部分数据之前的最后一个快照',
  replaces: '卷：{names}',
  database: '数据库 {name}',
  restoreIfOwn: '仅当只有此堆栈使用时恢复',
  include: '恢复，其他使用者也受影响',
  skip: '保持不变',
};

/** Works like `t`, for the snapshots of stacks, which are not part of the first load. */
export const stackSnapshotText = (
  key: keyof typeof en,
  values: Readonly<Record<string, string | number>> = {},
): string => fill({ en, zh }[language.value][key], values);
