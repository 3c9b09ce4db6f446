import type { metrics as english } from '../../../../protocol/messages/metrics.ts';

export const metrics: Record<keyof typeof english, string> = {
  'metrics.host-not-found': '主机“{host}”不存在。',
};
