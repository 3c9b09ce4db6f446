import { valueLabels } from '../../protocol/resources/columns.ts';

/** The texts that the screens of all resources share. Those of one kind are in its declaration. */
export const commonTexts = {
  ...valueLabels,
  add: 'Add {noun}',
  setUp: 'Set up',
  reset: 'Reset',
  none: 'None yet',
  owner: 'Owner',
  meshAdmins: 'Mesh admins',
  taken: 'This name is already in use',
  loss: 'This change permanently deletes data. Save it anyway.',
  more: 'More options',
  again: 'Enter it again, because you have changed “{field}”.',
  optional: 'Optional.',
  secretHint: 'Stored encrypted and never shown again.',
  secretKept: 'Leave it empty to keep the stored value.',
} as const;

const zh: Readonly<Record<keyof typeof commonTexts, string>> = {
  yes: '是',
  no: '否',
  set: '已设置',
  add: '添加{noun}',
  setUp: '设置',
  reset: '重置',
  none: '暂无',
  owner: '所有者',
  meshAdmins: '网格管理员',
  taken: '此名称已被使用',
  loss: '此更改会永久删除数据。仍然保存。',
  more: '更多选项',
  again: '你更改了“{field}”，请重新输入此项。',
  optional: '可选。',
  secretHint: '加密存储，之后不再显示。',
  secretKept: '留空则保留已存储的值。',
};

/** The translation of each shared text, by its English text. */
export const zhCommon: Readonly<Record<string, string>> = Object.fromEntries(
  Object.entries(zh).map(([key, text]) => [commonTexts[key as keyof typeof zh], text]),
);
