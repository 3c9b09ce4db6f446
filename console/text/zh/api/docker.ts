import type { docker as english } from '../../../../protocol/messages/docker.ts';

export const docker: Record<keyof typeof english, string> = {};
