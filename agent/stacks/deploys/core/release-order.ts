import type { StackService } from '../../../../protocol/schemas/stacks/stack-document.ts';

type Service = Pick<StackService, 'name' | 'dependsOn'>;

/** The place of one release command in a deploy. */
export interface ReleaseTurn {
  readonly service: string;
  /** The services that are deployed before it runs. */
  readonly needs: readonly string[];
}

/**
 * Orders release commands, which run one at a time: that of a dependency comes first. A command needs only services that its own
 * service depends on. Their commands are earlier, so nothing waits in a circle.
 *
 * @param canStay whether the current replicas of a dependency can serve a service's command
 */
export function orderReleases(
  services: readonly Service[],
  due: readonly string[],
  canStay: (dependency: string, service: string) => boolean,
): ReleaseTurn[] {
  const direct = new Map(services.map(({ name, dependsOn = [] }) => [name, dependsOn.map(({ service }) => service)]));
  const withDependencies = (names: readonly string[] = []): string[] => {
    const all = new Set(names);
    for (const name of all) for (const next of direct.get(name) ?? []) all.add(next);
    return [...all];
  };
  return due
    .map((service) => ({ service, all: withDependencies(direct.get(service)) }))
    .sort((a, b) => a.all.length - b.all.length)
    .map(({ service, all }) => ({ service, needs: withDependencies(all.filter((name) => !canStay(name, service))) }));
}

/** Returns the release commands that must succeed before a service changes: all that come before the first one that needs it. */
export function releasesBefore<Turn extends ReleaseTurn>(turns: readonly Turn[], service: string): readonly Turn[] {
  const first = turns.findIndex(({ needs }) => needs.includes(service));
  return first < 0 ? turns : turns.slice(0, first);
}
