import type { logs as english } from '../../../../protocol/messages/logs.ts';

export const logs: Record<keyof typeof english, string> = {};
