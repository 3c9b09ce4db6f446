import type { runtime as english } from '../../../../protocol/messages/runtime.ts';

export const runtime: Record<keyof typeof english, string> = {};
