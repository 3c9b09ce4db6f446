import { actionGroups } from './actions/index.ts';
import type { Choices } from './dice.ts';
import { allFeatures, type Feature, withNeeded } from './layout.ts';
import type { Scenario } from './scenario.ts';
import { WORKS } from './test-app.ts';

/** The features that the actions of a group need for their preparations. */
const BASICS: readonly Feature[] = ['apps', 'compose', 'volumes'];

/** What the user chooses in some actions, so that each of their routes is accepted. */
const CHOICES: Readonly<Record<string, Choices>> = {
  'revoke-grant': { stop: true },
  adopt: { db: true },
  'upgrade-database': { version: '18' },
  'update-database': { 'without a trial': false },
  'upgrade-app': { tag: 2 },
  'remove-stack': { purge: false, 'source only': false },
};

/** What the user does before some actions, for the same reason. */
const BEFORE: Readonly<Record<string, readonly string[]>> = {
  'push-commit': ['set-webhook'],
  'push-to-build': ['set-build-webhook'],
  'delete-repository': ['remove-app', 'push-image'],
  'transfer-stack': ['delete-team', 'create-team'],
  'create-volume': ['deploy-compose', 'fail-over'],
};

/** For each group of actions, a scenario in which a patient mesh admin takes each of them once, in a mesh without faults. */
export const tours = Object.entries(actionGroups).map(([name, group]) => {
  const wanted = withNeeded([...BASICS, ...Object.values(group).flatMap(({ features }) => features)]);
  const features = allFeatures.filter((feature) => wanted.has(feature));
  const hosts = Math.max(...Object.values(group).map(({ hostsMin = 1 }) => hostsMin));
  const scenario: Scenario = {
    layout: { seed: 1, hosts, workers: 0, zones: 1, stacks: 2, latencyMs: 1, features, endsAfterHeal: true },
    steps: Object.keys(group)
      .flatMap((what) => [...(BEFORE[what] ?? []), what])
      .map((what, index) => ({
        id: index + 1,
        atMs: index,
        what,
        user: 'admin',
        choices: { ...WORKS, ...CHOICES[what] },
        isPatient: true,
        isAlone: true,
      })),
  };
  return { name, scenario, routes: Object.values(group).flatMap(({ routes }) => routes) };
});
