import type { daemon as english } from '../../../../protocol/messages/daemon.ts';

export const daemon: Record<keyof typeof english, string> = {};
