import { definePoint } from '../../foundation/lib/extensions.ts';
import type { ChallengeZones } from './challenge-zones.ts';

export const challengeZones = definePoint<ChallengeZones>({
  name: 'certificates.challengeZones',
  description: 'Publishes the DNS records with which ACME validates a name',
  isExclusive: true,
});
