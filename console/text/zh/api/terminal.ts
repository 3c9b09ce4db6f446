import type { terminal as english } from '../../../../protocol/messages/terminal.ts';

export const terminal: Record<keyof typeof english, string> = {};
