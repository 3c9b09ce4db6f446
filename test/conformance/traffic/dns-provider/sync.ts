import { applyChanges } from '../../../../agent/traffic/dns/providers/apply-changes.ts';
import { planChanges, type WantedZone } from '../../../../agent/traffic/dns/providers/core/plan-changes.ts';
import type { DnsProvider } from '../../../../agent/traffic/dns/providers/dns-provider.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';

export const { signal } = new AbortController();

/** Makes one pass of the controller, without its delay before deletions. Returns the number of changes, and the problems. */
export async function sync<Access>(provider: DnsProvider<Access>, access: Access, given: Partial<WantedZone>) {
  const wanted = { zone: 'example.com', meshId: 'm1', names: [], addresses: ['192.0.2.1'], challenges: [], ...given };
  const zone = await provider.read(access, wanted.zone, signal);
  const { changes, unused, conflicts } = planChanges(wanted, zone.entries);
  const refused = await applyChanges([...changes, ...unused], (batch) => provider.apply(access, zone, batch, signal));
  const problems = [...refused, ...conflicts].map(({ reason }) => formatMessage(reason));
  return { changed: changes.length + unused.length, problems };
}
