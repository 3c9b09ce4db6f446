import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';
import { diskFiles } from '../disk-files.ts';
import type { Source } from './choose-source.ts';
import { isManaged, labelsOf } from './docker-host.ts';
import { listOf, noticeIf } from './notices.ts';
import { findProxy, isLabelProxy, restrictedHostsOf } from './old-proxy.ts';
import type { Project, Service } from './projects.ts';
import { domainsOf } from './proxy-labels.ts';
import { adoptableOf, type Surroundings } from './surroundings.ts';

/** What the adoption of one project means for whatever has ports 80 and 443 on the host. */
export interface ProxyPlan {
  readonly service: Service | undefined;
  /** True if it belongs to the project, or serves its labels. */
  readonly isInFront: boolean;
  readonly stops: boolean;
  /** The host names in the project's labels. */
  readonly domains: readonly string[];
  /** Those of them that get no route. */
  readonly unserved: readonly string[];
  /** The host names of other projects that still need it. */
  readonly left: readonly string[];
}

const domainsOfAll = (services: readonly Service[]): string[] =>
  services.flatMap(({ containers }) => domainsOf(labelsOf(containers[0])));

const routesOf = ({ loaded }: Source) => (loaded.document?.apps ?? []).flatMap(({ routes = [] }) => routes);

/** Lists the names that a proxy serves for containers outside a project, and that the ingress cannot serve yet. */
function namesLeftOutside(project: Project, { host, projects, routedNames }: Surroundings): string[] {
  const waiting = domainsOfAll(projects.filter((each) => each !== project).flatMap(adoptableOf));
  const ofShoal = host.containers
    .filter((each) => isManaged(each) && each.State.Running)
    .flatMap((each) => domainsOf(labelsOf(each)));
  return [...new Set([...waiting, ...ofShoal.filter((name) => !routedNames.includes(name))])];
}

/**
 * Stops a proxy with the last project that needs it, if every name in that project's labels gets a route.
 *
 * @param chooseSource returns the project's source, with or without a proxy that belongs to it
 */
export function planProxy(
  surroundings: Surroundings,
  project: Project,
  isKept: boolean,
  chooseSource: (keepsProxy: boolean) => Source,
): { source: Source; proxy: ProxyPlan } {
  const service = findProxy(surroundings.projects);
  const domains = domainsOfAll(adoptableOf(project));
  // A global service cannot be scaled to 0.
  const isReplaceable = service && isLabelProxy(service) && (!service.swarm || service.swarm.Spec.Mode.Replicated);
  const left = isReplaceable ? namesLeftOutside(project, surroundings) : [];
  const mayStop = Boolean(isReplaceable) && left.length === 0 && domains.length > 0 && !isKept;
  const unservedBy = (source: Source) => domains.filter((name) => routesOf(source).every(({ host }) => host !== name));
  const tried = chooseSource(!mayStop);
  const source = mayStop && unservedBy(tried).length > 0 ? chooseSource(true) : tried;
  const unserved = unservedBy(source);
  const isInFront = service !== undefined && (project.services.includes(service) || domains.length > 0);
  const isInStack = source.project.services.some((each) => each === service);
  const stops = isInStack || (mayStop && unserved.length === 0);
  return { source, proxy: { service, isInFront, stops, domains, unserved, left } };
}

/** Says who serves the project's names afterwards. `isBehind` is true if the proxy may forward to the project. */
export function proxyNoticesOf(plan: ProxyPlan, project: Project, source: Source, isBehind: boolean): StackNotice[] {
  const { service: proxy, stops, domains, unserved, left } = plan;
  const name = proxy?.old[0]?.name;
  const stays = isBehind && !stops;
  const readsLabels = proxy !== undefined && isLabelProxy(proxy);
  const restricted = readsLabels && domains.length > 0 ? restrictedHostsOf(proxy, adoptableOf(project), diskFiles) : [];
  return [
    ...restricted.flatMap((host) =>
      noticeIf(
        routesOf(source).some((route) => route.host === host && route.isFromLabels),
        'error',
        `the settings of ${name} restrict ${host}, and a route would be open to everyone. Give it a policy in x-shoal.routes, or set traefik.enable=false. Write the files with --out DIR, edit them, and adopt with --from DIR`,
      ),
    ),
    ...unserved.flatMap((host) =>
      noticeIf(
        true,
        'warning',
        `${host} gets no route${stays ? `, so ${name} must keep serving it` : ''}. Add one with --route APP=${host}:PORT`,
      ),
    ),
    ...noticeIf(
      stays,
      'note',
      `${name} keeps ports 80 and 443, and serves this stack${left.length > 0 ? `. It stops with the last of: ${listOf(left)}` : ''}`,
    ),
    ...noticeIf(
      stays && !readsLabels,
      'warning',
      `the new containers can get other addresses, now and in each deploy. If ${name} resolves names only at its start, as nginx does, reload it then`,
    ),
    ...noticeIf(
      stays && proxy?.swarm && domains.length > 0,
      'warning',
      `if ${name} reads only the labels of Swarm services, it does not serve ${listOf(domains)} until the last project is adopted`,
    ),
    ...noticeIf(
      readsLabels && stops,
      'warning',
      `${name} stops, and Shoal takes ports 80 and 443. Routes that are not in labels end, such as those in its own files. To keep it, add --keep-proxy`,
    ),
    ...noticeIf(
      readsLabels && source.project.services.includes(proxy),
      'note',
      `the ingress serves the labels, so you can remove ${proxy?.key} from the file afterwards`,
    ),
  ];
}
