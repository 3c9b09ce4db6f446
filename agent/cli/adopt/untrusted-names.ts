import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import type { Certificate } from '../../../protocol/schemas/traffic/certificate.ts';
import { isManaged, labelsOf } from './docker-host.ts';
import type { ProjectPlan } from './plan-project.ts';
import { domainsOf } from './proxy-labels.ts';
import type { Surroundings } from './surroundings.ts';

/** Warns of the names that lose the old proxy's certificate. With the last project, these include those of earlier ones. */
export function certificateNoticesOf(
  { source, request }: ProjectPlan,
  { host }: Surroundings,
  certificates: readonly Certificate[],
  hasAcme: boolean,
): StackNotice[] {
  const { proxy } = request;
  const own = (source.loaded.document?.apps ?? []).flatMap(({ routes = [] }) => routes);
  const passed = own.flatMap((route) => (route.protocol === 'tls' && route.host) || []);
  const earlier = proxy?.stops ? host.containers.filter(isManaged).flatMap((each) => domainsOf(labelsOf(each))) : [];
  const trusted = certificates.flatMap(({ source: from, state, names }) =>
    from === 'mesh-ca' || state === 'expired' ? [] : names,
  );
  const names = [...new Set([...own.flatMap((route) => route.host ?? []), ...earlier])].filter(
    (name) => ![...trusted, ...passed].some((each) => each === name || each === name.replace(/^[^.]+/, '*')),
  );
  if (names.length === 0) return [];
  const when = proxy?.stops === false ? `once ${proxy.container.name} has stopped` : 'at first';
  const order = hasAcme
    ? 'Otherwise Shoal orders one after the switch'
    : 'Or let Shoal order one after the switch: shoal setting set acme --email ADDRESS';
  const detail =
    `${names.join(', ')} will have no trusted certificate ${when}. Upload the old one: shoal cert set NAME --cert-file FILE --key-file FILE. ` +
    `The migration guide shows where Traefik and Caddy keep it. ${order}`;
  return [{ level: 'warning', detail }];
}
