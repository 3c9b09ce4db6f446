import type { Dice } from './dice.ts';

/** The features that a run can use, each with those that it needs. */
const needs = {
  apps: [],
  compose: [],
  git: [],
  previews: ['git'],
  builds: ['apps'],
  images: [],
  jobs: [],
  routes: [],
  secrets: [],
  volumes: [],
  standbys: ['volumes'],
  backups: ['volumes'],
  targets: ['backups', 'volumes', 'compose'],
  databases: [],
  forks: ['compose'],
  teams: [],
  grants: ['teams', 'routes'],
  hosts: [],
  joins: [],
  placement: ['apps', 'hosts'],
  resources: [],
  crashes: [],
  adoptions: ['compose', 'volumes'],
} as const;
export type Feature = keyof typeof needs;
export const allFeatures = Object.keys(needs) as Feature[];

export const withNeeded = (features: readonly Feature[]): ReadonlySet<Feature> =>
  new Set(features.flatMap((feature) => [feature, ...needs[feature]]));

/** The mesh of one run, and the features that its users know. */
export interface Layout {
  /** Determines the identities of the hosts, and every random number of the agents. */
  readonly seed: number;
  /** How many hosts there are. They are named h1, h2 and so on. */
  readonly hosts: number;
  /** How many of the last hosts are workers. */
  readonly workers: number;
  readonly zones: number;
  /** How many names of stacks the users share, from 1 to 3. */
  readonly stacks: number;
  /** The one-way latency between two hosts. */
  readonly latencyMs: number;
  readonly features: readonly Feature[];
  /** Leaves out the clean-up, which takes much time and is much the same in every run. */
  readonly endsAfterHeal?: boolean;
}

/** What a world can run. */
export interface Limits {
  readonly hostsMax: number;
  readonly features: readonly Feature[];
  readonly faults: readonly string[];
}

/** A mesh of 7 hosts costs as much CPU time as four of 3, and rarely shows more. */
const HOST_COUNTS = new Map(Object.entries({ 1: 14, 2: 32, 3: 45, 4: 6, 5: 2, 6: 0.5, 7: 0.5 }));

/** Chooses a layout. Most runs leave out most features, so that the others meet more often (swarm testing; Groce et al., 2012). */
export function layoutOf(
  seed: number,
  dice: Dice,
  limits: Limits,
  { features = [], membersMin = 1 }: { readonly features?: readonly Feature[]; readonly membersMin?: number } = {},
): Layout {
  const hosts = Math.min(limits.hostsMax, Math.max(membersMin, Number(dice.weighted('hosts', HOST_COUNTS))));
  const share = dice.pick('share of features', [0.15, 0.25, 0.4, 0.7]);
  const chosen: Feature[] = [
    ...features,
    dice.pick('source', ['apps', 'compose', 'compose', 'git']),
    ...limits.features.filter((feature) => dice.chance(feature, share)),
  ];
  const needed = withNeeded(chosen);
  return {
    seed,
    hosts,
    workers: dice.chance('has workers', 0.3) ? Math.min(hosts - membersMin, dice.int('workers', 1, 2)) : 0,
    zones: Math.min(hosts, dice.pick('zones', [1, 1, 2, 3])),
    stacks: dice.pick('stacks', [1, 2, 3, 3]),
    latencyMs: dice.pick('latency', [1, 2, 10, 40]),
    features: allFeatures.filter((feature) => needed.has(feature)),
    endsAfterHeal: dice.chance('ends after the heal phase', 0.75),
  };
}

export const hostsOf = ({ hosts }: Layout): string[] => Array.from({ length: hosts }, (_, index) => `h${index + 1}`);

export const membersOf = (layout: Layout): string[] => hostsOf(layout).slice(0, layout.hosts - layout.workers);

/** Returns the hosts that can join during a run. They become members. */
export const newcomersOf = ({ hosts, features }: Layout): string[] =>
  features.includes('joins') ? [`h${hosts + 1}`, `h${hosts + 2}`] : [];

/** Returns the member whose CPU is not amd64, if there is one. */
export const armHostOf = (layout: Layout): string | undefined =>
  layout.features.includes('placement') ? membersOf(layout).slice(1).at(-1) : undefined;
