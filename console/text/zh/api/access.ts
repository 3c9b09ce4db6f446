import type { access as english } from '../../../../protocol/messages/access.ts';

export const access: Record<keyof typeof english, string> = {};
