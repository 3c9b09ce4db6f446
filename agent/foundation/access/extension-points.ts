import { defineProvider } from '../lib/extensions.ts';
import type { AcquireRule } from './access-control.ts';

export const canAcquire = defineProvider<AcquireRule>({
  name: 'access.canAcquire',
  description: "Allows an action that will acquire a free name for the actor's team",
  default: () => false,
});
