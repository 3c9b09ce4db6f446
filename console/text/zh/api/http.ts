import type { http as english } from '../../../../protocol/messages/http.ts';

export const http: Record<keyof typeof english, string> = {};
