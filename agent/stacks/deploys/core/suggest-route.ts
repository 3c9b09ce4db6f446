import { appNameOf } from '../../../../protocol/compose/mapping/names.ts';
import type { Project } from '../../../../protocol/compose/project.ts';
import { exposedPort } from '../../../../protocol/detect/exposed-port.ts';
import type { StackPlan } from '../../../../protocol/schemas/stacks/stack.ts';
import type { StackApp, StackDocument } from '../../../../protocol/schemas/stacks/stack-document.ts';
import { OWN_RULES_LABEL } from '../../../../protocol/traffic/route-policies.ts';
import { isJob } from '../../../../protocol/workloads/run-state.ts';

/** The registered ports of mail, SSH, DNS, TLS, databases, brokers, FastCGI and debuggers. */
const NOT_HTTP = new Set([
  21, 22, 25, 53, 110, 143, 443, 465, 587, 993, 1_025, 1_433, 1_883, 2_181, 2_222, 3_306, 4_222, 5_432, 5_672, 6_379,
  8_443, 9_042, 9_092, 9_229, 11_211, 27_017,
]);
const WEB_NAME = /^(web|www|app|site|ui|front-?end|nginx|proxy)$/i;

interface Loaded {
  readonly document?: StackDocument | undefined;
  readonly project?: Pick<Project, 'model'> | undefined;
}

/** Checks whether a port is valid, and is not known to speak another protocol than HTTP. */
export const isHttpPort = (port: number | undefined): port is number =>
  port !== undefined && Number.isInteger(port) && port > 0 && port < 65_536 && !NOT_HTTP.has(port);

const servesWeb = ({ routes = [], ports = [] }: StackApp): boolean =>
  routes.some(({ protocol = 'http', internal }) => !internal && (protocol === 'http' || protocol === 'tls')) ||
  ports.some(({ published }) => published === 443);

function exposedIn(project: Loaded['project'], app: string): number[] {
  const services: Record<string, { readonly expose?: unknown } | undefined> = Object(project?.model.services);
  const { expose } = Object.entries(services).find(([key]) => appNameOf(key) === app)?.[1] ?? {};
  return Array.isArray(expose) ? expose.map((port) => Number(String(port).replace('/tcp', ''))) : [];
}

/**
 * Finds the app and port that most likely serve a stack's website, unless the stack has a public HTTP route already.
 * An app without a published port is chosen only if it is built from the repository or is named like a website.
 *
 * @param dockerfiles the Dockerfile of each built service, by its key in the Compose file
 */
export function suggestRoute(
  { document, project }: Loaded,
  dockerfiles: ReadonlyMap<string, string> = new Map(),
): Pick<StackPlan, 'suggestedRoute'> {
  const { apps = [] } = document ?? {};
  if (apps.some(servesWeb)) return {};
  const built = new Map([...dockerfiles].map(([key, text]) => [appNameOf(key), text]));
  const candidates = apps.flatMap((app) => {
    const { name, spec, ports = [], schedule } = app;
    // A route would get around the access rules that the file shows.
    if (isJob(app) || schedule || spec.labels?.[OWN_RULES_LABEL]) return [];
    const isNamed = WEB_NAME.test(name);
    const published = ports.flatMap(({ protocol, target }) => (protocol === 'tcp' ? target : [])).find(isHttpPort);
    if (published !== undefined) return { app: name, port: published, rank: isNamed ? 0 : 1 };
    // A port on one address, such as 127.0.0.1, is meant to be private.
    if (spec.ports?.length || !(isNamed || built.has(name))) return [];
    const dockerfile = built.get(name) ?? `FROM ${spec.image}`;
    const port = [...exposedIn(project, name), Number(spec.env?.PORT), exposedPort(dockerfile)].find(isHttpPort);
    // PHP-FPM speaks FastCGI on this port.
    return port === undefined || port === 9_000 ? [] : { app: name, port, rank: isNamed ? 2 : 3 };
  });
  const [best] = candidates.toSorted((a, b) => a.rank - b.rank);
  return best ? { suggestedRoute: { app: best.app, port: best.port } } : {};
}
