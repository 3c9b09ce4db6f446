import type { catalog as english } from '../../../../protocol/messages/catalog.ts';

export const catalog: Record<keyof typeof english, string> = {};
