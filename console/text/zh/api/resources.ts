import type { resources as english } from '../../../../protocol/messages/resources.ts';

export const resources: Record<keyof typeof english, string> = {
  'resources.named': '{noun} {name}',
  'resources.saved': '已保存{subject}',
  'resources.deleted': '已删除{subject}',
  'resources.not-found': '未找到{subject}',
  'resources.not-set': '网格没有设置{noun}；网格管理员可以用 `shoal setting set` 设置',
  'resources.too-many': '无法添加{subject}：网格管理员最多可以有 {max} 个；请先删除一个',
  'resources.too-many-in-team': '无法添加{subject}：每个团队最多可以有 {max} 个；请先删除一个',
  'resources.changed-meanwhile': '{subject}同时被其他请求修改；请重试',
  'resources.field-required': '为必填项',
  'resources.field-required-for': '对{cause}是必填项',
  'resources.field-unused': '不适用于{cause}',
  'resources.field-needs': '只能与 {field} 一起使用',
  'resources.field-again': '需要重新输入，因为 {field} 已更改',
  'resources.cause-value': '{field} {name}',
  'resources.cause-field': '此 {field}',
};
