import type { lib as english } from '../../../../protocol/messages/lib.ts';

export const lib: Record<keyof typeof english, string> = {};
