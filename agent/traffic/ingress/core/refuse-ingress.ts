import { parseConstraint } from '../../../../protocol/foundation/constraints.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { IngressSettings, IngressValues } from '../../../../protocol/schemas/traffic/ingress.ts';
import { isAddressRange } from '../../../../protocol/traffic/address-range.ts';
import { isDnsName } from '../../../../protocol/traffic/route-syntax.ts';
import { type CatalogView, type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { ingressSettingsOf, type RouteTable, readRouteTable, settle } from './route-table.ts';
import { whyReserved } from './route-validation.ts';

/** Checks new values of the ingress. A domain is refused if it would give two routes the same name. */
export function refuseIngress(values: IngressValues | undefined, view: CatalogView): Refused | undefined {
  const table = readRouteTable(view);
  const settings = ingressSettingsOf(values);
  const { domain } = settings;
  if (domain !== undefined && !isDnsName(domain))
    return refuseField('invalid-request', '/domain', msg('ingress.domain-invalid', { domain }));
  return refuseSelector(values?.selector) ?? refuseProxies(settings, table) ?? refuseNewConflict(settings, table);
}

/** Refuses a selector with a rule that cannot be parsed. */
export function refuseSelector(rules: readonly string[] = []): Refused | undefined {
  const rule = rules.find((each) => parseConstraint(each) === undefined);
  return rule === undefined
    ? undefined
    : refuseField('invalid-request', '/selector', msg('ingress.selector-invalid', { rule }));
}

/** Checks the load balancers in front of the ingress: their addresses, and the ports on which they use the PROXY protocol. */
function refuseProxies(
  { trustedProxies = [], proxyProtocolPorts = {} }: IngressSettings,
  table: RouteTable,
): Refused | undefined {
  const text = trustedProxies.find((range) => !isAddressRange(range));
  if (text !== undefined)
    return refuseField('invalid-request', '/trustedProxies', msg('policies.range-invalid', { text }));
  const whyUnusable = (port: number) => {
    const isTaken = table.holders.has(`tcp/${port}`) || proxyProtocolPorts.http === proxyProtocolPorts.https;
    if (isTaken) return msg('ingress.proxy-port-taken', { port });
    return trustedProxies.length === 0 ? msg('ingress.proxy-ports-need-trust') : undefined;
  };
  for (const [scheme, port] of Object.entries(proxyProtocolPorts)) {
    const reason = whyReserved(port) ?? whyUnusable(port);
    const pointer = scheme === 'http' ? '/proxyProtocolHttpPort' : '/proxyProtocolHttpsPort';
    if (reason !== undefined) return refuseField('invalid-request', pointer, reason);
  }
  return undefined;
}

/** A conflict that exists already must not keep users from changing the settings. */
function refuseNewConflict(settings: IngressSettings, table: RouteTable): Refused | undefined {
  const { conflicts } = settle(table.all, settings, table.binned);
  const conflict = [...conflicts.values()].find(({ route }) => !table.conflicts.has(route.id));
  if (conflict === undefined) return undefined;
  const params = { name: conflict.what, ids: [conflict.holder.id, conflict.route.id] };
  return refuseField('conflict', '/domain', msg('ingress.domain-conflict', params));
}
