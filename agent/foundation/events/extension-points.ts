import { defineProvider } from '../lib/extensions.ts';
import type { EventShares } from './event-recorder.ts';

export const eventShares = defineProvider<EventShares>({
  name: 'events.eventShares',
  description: 'Divides the timeline among teams and users',
  default: { teamCount: () => 0, holderOfEvent: () => undefined, hasSurplusEvents: () => false },
});
