/** Reads how the stack's own Traefik is set up, as far as that decides who reaches a router. */
import { configurationTextsOf } from './configuration-texts.ts';
import type { Context } from './context.ts';
import type { Field } from './field.ts';
import { portsOf } from './ports.ts';
import { labelsOf, type Router } from './traefik-routers.ts';

/** The settings that may restrict access to any router. */
const GUARD =
  /^entrypoints\b.*(middlewares|tls\W+options|\bauth\.|whitelist|clientca)|^tls\.options\.default\b.*clientauth|^http\.routers\..*service\W.*@(docker|swarm)/;
/** The usual names of the entry points for everyone, and of those for a private network. */
const PUBLIC_NAME = /^([-_]?(web|http|s|(in)?secured?|tls|ssl|public|ext(ernal)?|wan|www|default|main|80|443))+$/;
const PRIVATE_NAME = /int(ern|ra)|priv|lan\b|local|vpn|admin|tail/;
/** Each is compared with every router. An entry point beyond this number counts as private. */
const MATCHES_MAX = 64;

export const isTraefik = (service: Field): boolean =>
  [service.key, service.get('image').text() ?? ''].some((name) => /(^|\/)traefik([:@]|$)/.test(name)) ||
  [
    ...service.get('entrypoint').texts(),
    ...service.get('command').texts(),
    ...Object.keys(service.get('environment').record()),
  ].some((text) => /(--|traefik_)(entrypoints[._=]|providers[._](docker|swarm))/i.test(text));

/** Rewrites flags, YAML and TOML as lines such as `entrypoints.web.address=:80`, in lowercase. */
function* flatten(text: string): Generator<string> {
  let parents: { indent: number; key: string }[] = [];
  const lines = text
    .toLowerCase()
    .replace(/[ \t](?=--\w)/g, '\n')
    .replace(/^(--[\w.-]+)\s(?!-)/gm, '$1=')
    .split('\n');
  for (const line of lines.map((each) => each.slice(0, 256))) {
    const section = /^\s*\[+([\w.-]+)\]/.exec(line)?.[1];
    if (section !== undefined) parents = [{ indent: -1, key: section }];
    const [, { length: indent } = '', key, value] = /^([\s-]*)["']?(\w[\w.-]*)["']?\s*[:=]\s*([^#]*)/.exec(line) ?? [];
    if (key === undefined) continue;
    parents = parents.filter((parent) => parent.indent < indent).slice(0, 8);
    yield `${[...parents.map((parent) => parent.key), key].join('.')}=${value}`;
    if (value === '') parents.push({ indent, key });
  }
}

function readTraefik(context: Context, service: Field) {
  const variables = Object.entries(service.get('environment').record()).map(
    ([key, value]) => `${key.replace(/^traefik_/i, '').replaceAll('_', '.')}=${value}`,
  );
  const texts = configurationTextsOf(context, [service], ['command', 'entrypoint']).map(({ text }) => text);
  const settings = [...variables, ...texts].flatMap((text) => [...flatten(text)]);
  const find = (pattern: RegExp) =>
    settings
      .values()
      .map((line) => pattern.exec(line))
      .filter((match) => match !== null)
      .take(MATCHES_MAX)
      .toArray();
  const isOnHost = service.get('network_mode').text() === 'host' || service.get('networks', 'host').isSet;
  const ports = portsOf(service).filter(({ address }) => address === undefined);
  const entryPoints = find(/^entrypoints\.([\w-]+)\W+address(.*)/).map(([, name = '', address = '']) => {
    const [, host, port] = /([\w.]*):(\d+)/.exec(address.replace(/0\.0\.0\.0|\[::\]/, '')) ?? [];
    const published = isOnHost
      ? [port]
      : ports.flatMap((each) => (each.target === Number(port) ? [port, each.published] : []));
    const isUsual =
      PUBLIC_NAME.test(name) || (!PRIVATE_NAME.test(name) && published.some((each) => /^(80|443)$/.test(`${each}`)));
    return { name, isPublic: host === '' && published.length > 0 && isUsual };
  });
  const defaults = find(/^entrypoints\.([\w-]+)\.asdefault=\W?true/).map(([, name = '']) => name);
  const [constraints] = find(/^providers\.\w+\.constraints=(.+)/).map(([, text = '']) =>
    text.replace(/^["']|["']$/g, ''),
  );
  const wanted = constraints?.replace(/^label\(\W(.*?)\W, ?\W(.*)\W\)$/, '$1=$2');
  const isOptIn = find(/^(providers\.)?\w+\.exposedbydefault=\W?false/).length > 0;
  return {
    guards: find(GUARD).map(({ input }) => input.replace(/=.*/, '')),
    serves(labels: readonly string[], given: readonly string[]): boolean {
      if ((isOptIn && !labels.includes('traefik.enable=true')) || (wanted && !labels.includes(wanted))) return false;
      const names = given.length > 0 ? given : defaults;
      if (entryPoints.length === 0) return (isOnHost || ports.length > 0) && hasPublicName(names);
      return entryPoints.some(({ name, isPublic }) => isPublic && (names.length === 0 || names.includes(name)));
    },
  };
}

const hasPublicName = (names: readonly string[]) => names.length === 0 || names.some((name) => PUBLIC_NAME.test(name));

export type TraefikSetup = ReturnType<typeof traefikSetupOf>;

/** Returns the settings that guard every router, and a check of whether everyone can reach a router. */
export function traefikSetupOf(context: Context) {
  const all = context.services.filter(isTraefik).map((service) => readTraefik(context, service));
  return {
    guards: all.flatMap(({ guards }) => guards).slice(0, MATCHES_MAX),
    isPublic(service: Field, { entryPoints }: Router): boolean {
      const names = entryPoints.map((name) => name.toLowerCase());
      const labels = labelsOf(service).map((label) => `${label.key}=${label.text()}`.toLowerCase());
      return all.length === 0 ? hasPublicName(names) : all.some((each) => each.serves(labels, names));
    },
  };
}
