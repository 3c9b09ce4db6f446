import { definePoint } from '../lib/extensions.ts';
import type { EventShares } from './event-recorder.ts';

export const eventShares = definePoint<EventShares>({
  name: 'events.eventShares',
  description: 'Divides the timeline among teams and users',
  isExclusive: true,
});
