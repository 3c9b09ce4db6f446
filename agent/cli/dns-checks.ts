import type { Api } from './client/api.ts';
import { ignoreRefusal } from './ignore-refusal.ts';

const listZones = async (api: Api) => (await api.list('listDnsZones').catch(ignoreRefusal)) ?? [];

/** Checks each DNS zone now, for `shoal doctor`. */
export async function dnsChecks(api: Api) {
  const zones = await Promise.all(
    (await listZones(api)).map(({ name }) => api.call('checkDnsZone', { params: { name } })),
  );
  return zones.flatMap(({ name, state, problems }) => [
    ...(state === 'ok' ? [{ ok: true, what: `DNS zone ${name}: its records are correct` }] : []),
    ...problems.map(({ detail, isWarning = false }) => ({
      ok: isWarning,
      ...(isWarning && { isWarning }),
      what: `DNS zone ${name}: ${detail}`,
      next: `shoal dns check ${name}`,
    })),
  ]);
}

/** Returns a sentence for each zone that loses a name server with this host. */
export async function lostNameServersWarning(api: Api, hostId: string): Promise<string> {
  const zones = (await listZones(api)).filter(({ nameServers }) => nameServers.some((each) => each.hostId === hostId));
  const advice = (zone: string) =>
    `\nIt is a name server of ${zone}. Afterwards, run 'shoal dns set ${zone}' and update the records at your registrar.`;
  return zones.map(({ name }) => advice(name)).join('');
}
