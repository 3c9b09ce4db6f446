/**
 * The test files that `scripts/test` runs, by level and as patterns below the level's folder. `scripts/test --rest` runs the others.
 * The set takes at most 12 minutes on two cores. To add a file, take out one that is as slow.
 */
export const quickSet: Readonly<Record<string, readonly string[]>> = {
  architecture: ['**/*'],
  unit: ['**/*'],
  property: ['**/*'],
  sim: ['stacks/deploys/{stacks,other-apps}'],
  conformance: ['foundation/engine/*'],
  system: ['traffic/proxy/routing'],
  browser: ['stacks/stacks'],
  cluster: ['workloads/cli'],
};
