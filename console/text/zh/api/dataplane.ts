import type { dataplane as english } from '../../../../protocol/messages/dataplane.ts';

export const dataplane: Record<keyof typeof english, string> = {};
