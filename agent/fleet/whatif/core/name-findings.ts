import type { HostId } from '../../../../protocol/ids.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { during, lengthOf } from './outage-lengths.ts';
import * as remedies from './remedies.ts';
import type { Finding, Outage, PublicName, Scenario } from './state.ts';

/** Why clients would not get a response. */
type Failure = Omit<Finding, 'kind' | 'stack' | 'subject'>;

const UNTIL_RETURN = { severity: 'critical', until: 'host-returns' } as const;

/** Reports why a public name would fail: its app stops, no ingress host is left, or DNS leads to lost hosts. */
export function nameFindings(route: PublicName, outages: ReadonlyMap<string, Outage>, scenario: Scenario): Finding[] {
  const failures = [appFailure(route, outages)];
  // Without any host, the way to the app no longer matters.
  if (scenario.survivors.length > 0) failures.push(ingressFailure(route, scenario), dnsFailure(route, scenario));
  return failures.flatMap((failure) =>
    failure ? { kind: 'name', stack: route.stack, subject: route.name, ...failure } : [],
  );
}

/** A fallback app that runs stands in for the served app, but not for the apps that authenticate its requests. */
function appFailure(
  { name, apps, fallbackApp }: PublicName,
  outages: ReadonlyMap<string, Outage>,
): Failure | undefined {
  const hasFallback = fallbackApp !== undefined && !outages.has(fallbackApp);
  const needed = hasFallback ? apps.slice(1) : apps;
  const app = needed.find((each) => outages.has(each));
  const outage = app && outages.get(app);
  if (!outage) return undefined;
  return { message: msg('whatif.name-app-stops', { name, app, length: lengthOf(outage) }), ...during(outage) };
}

function ingressFailure({ name, needsIngress }: PublicName, { losesIngress }: Scenario): Failure | undefined {
  if (!needsIngress || !losesIngress) return undefined;
  return { ...UNTIL_RETURN, message: msg('whatif.name-no-ingress', { name }), remedy: remedies.allIngressHosts };
}

/** A DNS zone keeps lost hosts out of its answers, for as long as the mesh can serve or change it. */
function dnsFailure(route: PublicName, scenario: Scenario): Failure | undefined {
  const { name, dnsZone } = route;
  if (dnsZone === undefined) return lostAddressFailure(route, scenario, remedies.dnsRemedy(route));
  // The records at a provider change only while the mesh has a majority.
  if (dnsZone.nameServers.length === 0)
    return scenario.hasMajority ? undefined : lostAddressFailure(route, scenario, remedies.addMembers);
  if (scenario.survivors.some(({ id }) => dnsZone.nameServers.includes(id))) return undefined;
  const message = msg('whatif.name-no-name-server', { name, zone: dnsZone.name });
  return { ...UNTIL_RETURN, message, remedy: remedies.addNameServer(dnsZone.name) };
}

/** Reports the addresses of lost hosts that stay in DNS. That is only a warning if clients can try another address that works. */
function lostAddressFailure(
  { name, targets, needsIngress }: PublicName,
  { lost, survivors }: Scenario,
  remedy: Failure['remedy'],
): Failure | undefined {
  const count = targets.filter((hostIds) => hostIds.length > 0 && hostIds.every((hostId) => lost.has(hostId))).length;
  if (count === 0) return undefined;
  const isServing = (hostId: HostId) =>
    survivors.some(({ id, isIngress }) => id === hostId && (isIngress || !needsIngress));
  if (!targets.flat().some(isServing))
    return { ...UNTIL_RETURN, message: msg('whatif.name-dns-only', { name }), remedy };
  const message = msg('whatif.name-dns-partly', { name, count, total: targets.length });
  return { ...UNTIL_RETURN, severity: 'warning', message, remedy };
}
