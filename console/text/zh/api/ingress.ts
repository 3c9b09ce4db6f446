import type { ingress as english } from '../../../../protocol/messages/ingress.ts';

export const ingress: Record<keyof typeof english, string> = {};
