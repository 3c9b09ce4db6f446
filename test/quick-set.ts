import { globSync } from 'node:fs';

/**
 * The test files that `scripts/test` runs, by level and as patterns below the level's folder. `scripts/test --rest` runs the others.
 * CI runs all of it, so to add a file, take out one that is as slow.
 */
export const quickSet: Readonly<Record<string, readonly string[]>> = {
  architecture: ['**/*'],
  // The tests of the HTTP API start a server each, and take a third of this level's time.
  unit: ['!(foundation)/**/*', 'foundation/!(http)/**/*'],
  property: ['**/*'],
  sim: [
    'foundation/{mesh/partition,hosts/joining,catalog/durability}',
    'daemon/core',
    'workloads/apps/{deploy,health}',
    'images/registry/image-pulls',
    'storage/volumes/placement',
    'traffic/ingress/routes',
    'inspection/jobs/runs',
    'tenancy/teams/teams',
    'fleet/workers/uplink',
  ],
  mixed: ['coverage', 'quick-seeds'],
  conformance: [
    'foundation/{engine,store}/*',
    'images/registry/memory-registry',
    'fleet/install/data-format',
    'daemon/footprint',
  ],
  system: ['traffic/proxy/routing', 'traffic/network/dns-server'],
  browser: ['foundation/dev-server', 'stacks/stacks', 'storage/volumes'],
  cluster: ['workloads/cli', 'images/deploy'],
};

/** Lists the quick set's files of one level in a checkout. */
export const quickFiles = (root: string, level: string): string[] =>
  (quickSet[level] ?? []).flatMap((pattern) => globSync(`test/${level}/${pattern}.test.ts`, { cwd: root }));
