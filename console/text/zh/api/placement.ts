import type { placement as english } from '../../../../protocol/messages/placement.ts';

export const placement: Record<keyof typeof english, string> = {};
