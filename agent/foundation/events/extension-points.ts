import { defineProvider } from '../lib/extensions.ts';
import type { EventShares, IsInternal } from './event-recorder.ts';

export const eventShares = defineProvider<EventShares>({
  name: 'events.eventShares',
  description: 'Divides the timeline among teams and users',
  default: { teamCount: () => 0, holderOfEvent: () => undefined, hasSurplusEvents: () => false },
});

export const internalSubjects = defineProvider<IsInternal>({
  name: 'events.internalSubjects',
  description: 'Says which stacks and apps are internal, and so have no events',
  default: () => false,
});
