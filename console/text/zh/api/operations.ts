import type { operations as english } from '../../../../protocol/messages/operations.ts';

export const operations: Record<keyof typeof english, string> = {
  'operations.not-found': '操作 {id} 不存在。',
};
