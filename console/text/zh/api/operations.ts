import type { operations as english } from '../../../../protocol/messages/operations.ts';

export const operations: Record<keyof typeof english, string> = {};
