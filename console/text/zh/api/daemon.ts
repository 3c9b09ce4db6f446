import type { daemon as english } from '../../../../protocol/messages/daemon.ts';

export const daemon: Record<keyof typeof english, string> = {
  'daemon.already-initialised': '{dataDir} 已属于一个网格。请改用其他 --data-dir，或运行 "shoal agent run"。',
};
