import { useList } from '../../../store/resource.ts';
import { dnsText } from '../../../text/dns-text.ts';

/** Warns that a DNS zone loses a name server with this host. */
export function LostNameServers({ host }: { readonly host: string }) {
  const { value: dnsZones = [] } = useList('listDnsZones', { keyOf: ({ name }) => name });
  const names = dnsZones.flatMap(({ name, nameServers }) =>
    nameServers.some(({ hostId }) => hostId === host) ? name : [],
  );
  if (names.length === 0) return null;
  return (
    <p class="wrap">
      <strong>{dnsText('lost', names.join(', '))}</strong>
    </p>
  );
}
