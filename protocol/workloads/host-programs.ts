/**
 * Programs on a host, such as a proxy from before Shoal, take orders from the labels and variables of every container there.
 * With them, one container could take another's requests, or run a command on the host. These are the names that they read.
 */

import type { VersionSpec } from '../schemas/workloads/version.ts';
import { fromAllContainers } from './extra-containers.ts';

/** The first parts of such labels. Some programs ignore case. */
const LABEL_PREFIXES = [
  // Proxies, tunnels and DNS updaters.
  'traefik',
  'caddy',
  'easyhaproxy',
  'tsdproxy',
  'sablier',
  'reproxy',
  'dockflare',
  'cloudflare.tunnel',
  'pangolin',
  'swag',
  'com.github.nginx-proxy',
  'com.github.jrcs',
  // Programs that run commands, or that restart and replace containers.
  'ofelia',
  'chadburn',
  'deck-chores',
  'docker-volume-backup',
  'autoheal',
  'com.centurylinklabs',
  'wud',
  'diun',
  // Programs that treat a container as one of their own. Traefik also names its services after these labels.
  'com.docker.compose',
  'com.docker.swarm',
  'com.docker.stack',
  'coolify',
  'io.portainer',
  // Monitors and dashboards, which request or show the addresses in labels.
  'com.datadoghq.ad',
  'co.elastic',
  'homepage',
  'kuma',
];

/** Those of nginx-proxy and its ACME companion. The others have an effect only together with one of these. */
const VARIABLES = ['VIRTUAL_HOST', 'VIRTUAL_HOST_MULTIPORTS', 'LETSENCRYPT_HOST', 'ACME_HOST'];

const NAMES_SHOWN = 4;
const NAME_LENGTH_SHOWN = 64;

/** Checks whether a label has a prefix, as `caddy`, `caddy.tls` and `caddy_1` have `caddy`. */
export const hasLabelPrefix = (name: string, prefix: string): boolean =>
  `${name.toLowerCase()}.`.replaceAll('_', '.').startsWith(`${prefix}.`);

export const isProgramLabel = (name: string): boolean => LABEL_PREFIXES.some((prefix) => hasLabelPrefix(name, prefix));

export const isProgramVariable = (name: string): boolean => VARIABLES.includes(name);

/** Stands in a version's `allowedNeeds` for these labels and variables. Without it, a container runs but lacks them. */
export const PROGRAM_SETTINGS = 'program-settings';

/** Lists the labels and variables of a spec that are meant for such a program. */
export const programSettingsOf = (spec: VersionSpec): (readonly [name: string, value: string])[] => [
  ...Object.entries(spec.labels ?? {}).filter(([name, value]) => isProgramLabel(name) && !isOptOut(name, value)),
  ...fromAllContainers(spec, ({ env = {} }) => Object.entries(env)).filter(([name]) => isProgramVariable(name)),
];

/** Checks whether a label only hides its container from Traefik, as Shoal would anyway. */
export const isOptOut = (name: string, value: string | undefined): boolean =>
  name === 'traefik.enable' && value === 'false';

/** Shortens a list of their names for a message. */
export function shownNamesOf(names: readonly string[]): string[] {
  const shown = names.slice(0, NAMES_SHOWN).map((name) => name.slice(0, NAME_LENGTH_SHOWN));
  return names.length > shown.length ? [...shown, '...'] : shown;
}

/** Splits an entry of Docker's `Env` into its name and its value. */
export function splitVariable(entry: string): [name: string, value: string] {
  const [name = '', ...value] = entry.split('=');
  return [name, value.join('=')];
}
