import { definePoint } from '../../foundation/lib/extensions.ts';
import type { ChallengeDnsZones } from './challenge-dns-zones.ts';

export const challengeDnsZones = definePoint<ChallengeDnsZones>({
  name: 'certificates.challengeDnsZones',
  description: 'Publishes the DNS records with which ACME validates a name',
  isExclusive: true,
});
