import { defineProvider, missingModule } from '../../foundation/lib/extensions.ts';
import type { ChallengeDnsZones } from './challenge-dns-zones.ts';

export const challengeDnsZones = defineProvider<ChallengeDnsZones>({
  name: 'certificates.challengeDnsZones',
  description: 'Publishes the DNS records with which ACME validates a name',
  default: { list: () => [], locate: async () => undefined, publish: () => missingModule('traffic/dns') },
});
