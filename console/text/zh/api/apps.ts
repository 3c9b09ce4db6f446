import type { apps as english } from '../../../../protocol/messages/apps.ts';

export const apps: Record<keyof typeof english, string> = {};
