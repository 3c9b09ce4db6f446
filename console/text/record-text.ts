import { language } from './text.ts';

const en = {
  title: 'Unreadable record',
  cause: 'Cause',
  writtenAt: 'Written',
  writtenBy: 'Written by',
  consequence: 'If you delete it',
  value: 'Stored value',
  delete: 'Delete the record',
};

const zh: typeof en = {
  title: '无法读取的记录',
  cause: '原因',
  writtenAt: '写入时间',
  writtenBy: '写入主机',
  consequence: '如果删除',
  value: '存储的值',
  delete: '删除记录',
};

/** Works like `t`, for the screen of an unreadable record. */
export const recordText = (key: keyof typeof en): string => ({ en, zh })[language.value][key];
