import type { proxy as english } from '../../../../protocol/messages/proxy.ts';

export const proxy: Record<keyof typeof english, string> = {};
