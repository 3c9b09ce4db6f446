import type { registry as english } from '../../../../protocol/messages/registry.ts';

export const registry: Record<keyof typeof english, string> = {};
