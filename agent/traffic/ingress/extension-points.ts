import { definePoint, defineProvider } from '../../foundation/lib/extensions.ts';
import type { Sleeper } from './core/proxy-state.ts';

/** Call `network.wake()` when the result has changed. */
export const sleepers = defineProvider<() => ReadonlyMap<string, Sleeper>>({
  name: 'ingress.sleepers',
  description: 'Tells the proxy which apps sleep, by `stack/app`',
  default: () => new Map(),
});

/** Call `network.wake()` when the result has changed. */
export const webPortsTaken = definePoint<() => boolean>({
  name: 'ingress.webPortsTaken',
  description: "Keeps this host's proxy off ports 80 and 443, even while they are free",
});
