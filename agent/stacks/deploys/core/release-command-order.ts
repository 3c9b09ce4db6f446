import type { StackApp } from '../../../../protocol/schemas/stacks/stack-document.ts';

type Dependent = Pick<StackApp, 'name' | 'dependsOn'>;

/** The place of one release command in a deploy. */
export interface ReleaseCommandTurn {
  readonly app: string;
  /** The apps that are deployed before it runs. */
  readonly needs: readonly string[];
}

/**
 * Orders release commands, which run one at a time: that of a dependency comes first. A command needs only apps that its own
 * app depends on. Their commands are earlier, so nothing waits in a circle.
 *
 * @param canStay whether the current replicas of a dependency can serve an app's command
 */
export function orderReleaseCommands(
  apps: readonly Dependent[],
  due: readonly string[],
  canStay: (dependency: string, app: string) => boolean,
): ReleaseCommandTurn[] {
  const direct = new Map(apps.map(({ name, dependsOn = [] }) => [name, dependsOn.map(({ app }) => app)]));
  const withDependencies = (names: readonly string[] = []): string[] => {
    const all = new Set(names);
    for (const name of all) for (const next of direct.get(name) ?? []) all.add(next);
    return [...all];
  };
  return due
    .map((app) => ({ app, all: withDependencies(direct.get(app)) }))
    .sort((a, b) => a.all.length - b.all.length)
    .map(({ app, all }) => ({ app, needs: withDependencies(all.filter((name) => !canStay(name, app))) }));
}

/** Returns the release commands that must succeed before an app changes: all that come before the first one that needs it. */
export function releaseCommandsBefore<Turn extends ReleaseCommandTurn>(
  turns: readonly Turn[],
  app: string,
): readonly Turn[] {
  const first = turns.findIndex(({ needs }) => needs.includes(app));
  return first < 0 ? turns : turns.slice(0, first);
}
