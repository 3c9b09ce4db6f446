import type { hosts as english } from '../../../../protocol/messages/hosts.ts';

export const hosts: Record<keyof typeof english, string> = {};
