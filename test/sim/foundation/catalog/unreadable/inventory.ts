import { labelKeys } from '../../../../../agent/workloads/runtime/labels.ts';
import type { Company } from './company.ts';

/** The records that say what users have stored or decided. The others come and go by themselves. */
const LASTING =
  /^(apps|stacks|versions|files|secrets|secretversions|volumes|volumecopies|databases|dblinks|backups|meshbackups|backupfiles|walarchives|backuptargets|repositories|tags|manifests|routes|vips|subnets|networks|allowlists|owners|teams|users|removedusers|memberships|grants|quotas|members|clusters|gitstacks|meshkeys|authorities)\//;

const isOfOther = (text: string): boolean => /\bother\b/.test(text);

/** What must not change because a record is unreadable. */
export interface Inventory {
  /** Containers, volumes with their rows, blobs, snapshots and records. None may go. */
  readonly kept: ReadonlySet<string>;
  /** The Docker volumes. None may come. */
  readonly volumes: ReadonlySet<string>;
  /** The proxies' routes with their policies, and what containers may reach. Each must stay as it is, or close. */
  readonly rules: ReadonlyMap<string, string>;
}

/** Takes the inventory of everything except the stack `other`, which keeps changing. */
export async function takeInventory({ world }: Company): Promise<Inventory> {
  const { hosts, backupServer } = world.mesh;
  const containers = (await world.containers()).filter(({ isRunning }) => isRunning);
  // A standby alternates between Docker volumes, whose names differ in their last part.
  const volumes = (await world.volumes()).map(
    ({ host, name, rows }) => `volume ${name.replace(/\.\w{10}$/, '')} on ${host} with "${rows.trim()}"`,
  );
  const blobs = hosts.flatMap(({ layers }) => layers.list().map(({ digest }) => digest));
  const kept = [
    ...containers.flatMap(({ host, engineId, labels }) =>
      labels[labelKeys.app] === 'report'
        ? []
        : `container ${labels[labelKeys.stack]}/${labels[labelKeys.app]} ${engineId} on ${host}`,
    ),
    // The first standby had no row yet.
    ...volumes.filter((each) => !/^volume shop\.data on \w+ with ""/.test(each)),
    ...blobs.map((digest) => `blob ${digest}`),
    ...[...backupServer.repositories.values()].flatMap(({ snapshots }) =>
      [...snapshots.keys()].map((id) => `snapshot ${id}`),
    ),
    ...world.catalogKeys('h1').flatMap((key) => (LASTING.test(key) ? `record ${key}` : [])),
  ];
  const rules = hosts.flatMap(({ name, proxy, dataplane }) => [
    ...(proxy.state?.routes ?? []).map(
      ({ host, pathPrefix, policies = [] }) =>
        [`route ${host}${pathPrefix} on ${name}`, JSON.stringify(policies)] as const,
    ),
    ...(dataplane.state?.containers ?? []).map(
      ({ stack, app, id, networks, egress, isInternal, canUseAnyAddress }) =>
        [
          `network of ${stack}/${app} ${id} on ${name}`,
          JSON.stringify({ networks, egress, isInternal, canUseAnyAddress }),
        ] as const,
    ),
  ]);
  return {
    kept: new Set(kept.filter((each) => !isOfOther(each))),
    volumes: new Set(volumes.filter((each) => !isOfOther(each))),
    rules: new Map(rules.filter(([name]) => !isOfOther(name))),
  };
}

const isClosed = (rule: string): boolean => rule.includes('"deny":["0.0.0.0/0"');

/** Checks whether a container has only lost networks, as it does while a database link is unreadable. */
function isNarrower(before: string, now: string): boolean {
  const { networks: had = [], ...restBefore } = JSON.parse(before);
  const { networks: has, ...rest } = JSON.parse(now);
  return has?.every((name: string) => had.includes(name)) && JSON.stringify(rest) === JSON.stringify(restBefore);
}

/** Lists what was deleted, created in its place or opened. */
export function harmsBetween(before: Inventory, now: Inventory): string[] {
  const opened = [...before.rules].flatMap(([name, rule]) => {
    const current = now.rules.get(name);
    if (current === rule || (current !== undefined && (isClosed(current) || isNarrower(rule, current)))) return [];
    if (current !== undefined) return `opened: ${name}: ${current}`;
    // Without the route for a path, the route above it gets its requests.
    const above = now.rules.get(name.replace('/admin', '/'));
    return above !== undefined && !isClosed(above) ? `opened: ${name} is gone` : [];
  });
  return [
    ...[...before.kept.difference(now.kept)].map((each) => `deleted: ${each}`),
    ...[...now.volumes.difference(before.volumes)].map((each) => `created: ${each}`),
    ...opened,
  ];
}

/** Lists the routes and networks that are not as before. */
export const changedRules = (before: Inventory, now: Inventory): string[] =>
  [...before.rules].flatMap(([name, rule]) => (now.rules.get(name) === rule ? [] : `not as before: ${name}`));
