import type { catalog as english } from '../../../../protocol/messages/catalog.ts';

export const catalog: Record<keyof typeof english, string> = {
  'catalog.command-refused': '已拒绝：{command}：{reason}',
};
