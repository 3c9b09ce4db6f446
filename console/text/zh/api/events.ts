import type { events as english } from '../../../../protocol/messages/events.ts';

export const events: Record<keyof typeof english, string> = {};
