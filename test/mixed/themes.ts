// A run with a theme stays with one subject, so that it tries the orders of a few steps that a run with all actions almost never reaches.
// It plays rounds. Each begins in a settled mesh, and has a change, often a fault in its wake, and what users do meanwhile.

import type { Choices } from './dice.ts';
import type { Feature } from './layout.ts';

/** An action or a fault. List it several times to make it more likely. */
export interface Move {
  readonly what: string;
  readonly choices: Choices;
  /** What follows it directly. */
  readonly next?: readonly Move[];
}

export interface Theme {
  readonly name: string;
  readonly features: readonly Feature[];
  readonly hosts: number;
  /** How many names of stacks the users share. Default: 1. */
  readonly stacks?: number;
  readonly rounds: number;
  /** How long each round waits for what Shoal does by itself. */
  readonly restMs?: number;
  /** Creates the subject. */
  readonly opening: readonly Move[];
  readonly changes: readonly Move[];
  readonly faults?: readonly Move[];
  /** What users do while the change or the fault is under way. */
  readonly reactions?: readonly Move[];
  /** If set, users react only to this action or fault, and only once. */
  readonly reactsTo?: string;
}

const move = (what: string, choices: Choices = {}): Move => ({ what, choices });
const moves = (names: string, choices: Choices = {}): Move[] => names.split(' ').map((what) => move(what, choices));
/** Joins moves of which the last one tests what the others have left behind. Independent moves rarely come in that order. */
const inTurn = (first: Move, ...next: Move[]): Move => ({ ...first, next });

const STATELESS = { 'has volumes': false };
const CANARY = { ...STATELESS, canary: true, strategy: false };
const WITH_DATA = { db: true, peer: false, worker: false };
const WHOLE = { 'one volume': false, 'only the data': false };
const AT_DATA = { 'hits a steward': false, 'hits data': true };
const IN_RED = { member: 'red bob' };

const abort = move('steer-rollout', { action: 'abort' });
const everyMinuteTo = (places: string) =>
  move('schedule-backups', { 'of a stack': true, schedule: '* * * * *', places });

const replaceImageInUse = (isSidecar: boolean) =>
  inTurn(
    move('push-image', { tag: '2' }),
    move('deploy-own-image', { 'as a sidecar': isSidecar }),
    move('push-image', { tag: '2' }),
  );

const twoAppsIn = (stack: string): Move[] =>
  [true, false].map((hasVolumes) => move('deploy-app', { stack, 'has volumes': hasVolumes, replicas: 1 }));

export const themes: readonly Theme[] = [
  {
    name: 'rollouts',
    features: ['apps'],
    hosts: 2,
    rounds: 20,
    opening: [move('deploy-app', { replicas: 3 })],
    changes: [...moves('deploy-app deploy-app deploy-app', CANARY), ...moves('upgrade-app roll-back-app')],
    reactions: [
      ...moves('scale steer-rollout cancel'),
      move('deploy-app', CANARY),
      abort,
      inTurn(move('scale'), abort),
      inTurn(move('deploy-app', CANARY), abort),
    ],
  },
  {
    name: 'the history of a stack',
    features: ['compose', 'backups', 'routes'],
    hosts: 1,
    rounds: 24,
    opening: moves('deploy-compose deploy-compose deploy-compose', WITH_DATA),
    changes: [
      ...moves('deploy-compose deploy-compose', WITH_DATA),
      ...moves('roll-back-stack roll-back-stack', { named: false }),
      ...moves('roll-back-stack set-variable back-up restore'),
    ],
  },
  {
    name: 'a volume with a standby',
    features: ['compose', 'standbys', 'backups'],
    hosts: 2,
    rounds: 8,
    opening: [move('deploy-compose', { ...WITH_DATA, standby: true }), move('back-up', WHOLE)],
    changes: moves('restore restore restore move-volume reset-volume switch-to-old-copy', WHOLE),
    faults: [move('power-cut', AT_DATA)],
    reactions: moves('fail-over'),
    reactsTo: 'power-cut',
  },
  {
    name: 'a highly available database',
    features: ['databases', 'backups'],
    hosts: 3,
    rounds: 10,
    opening: moves('create-database convert-database', { stack: 'shop' }),
    changes: moves('back-up back-up back-up restore import-database rotate-password', WHOLE),
    faults: moves('power-cut kill-engine', { 'hits a steward': false, 'hits a primary': true }),
  },
  {
    name: 'scheduled backups',
    features: ['targets'],
    hosts: 1,
    rounds: 6,
    restMs: 65_000,
    opening: [move('deploy-compose', WITH_DATA)],
    changes: [
      ...moves('schedule-backups schedule-backups', { 'of a stack': true, schedule: '* * * * *' }),
      inTurn(everyMinuteTo('target'), everyMinuteTo('mesh'), move('back-up')),
      inTurn(everyMinuteTo('mesh'), everyMinuteTo('target'), move('back-up')),
      ...moves('back-up'),
    ],
  },
  {
    name: 'the tags of a repository',
    features: ['images', 'apps'],
    hosts: 2,
    rounds: 18,
    opening: [move('deploy-app'), ...moves('push-image set-immutable-tags')],
    changes: [
      ...moves('push-image push-image set-retention collect-images delete-image'),
      ...[true, false].map(replaceImageInUse),
    ],
    faults: moves('partition'),
    reactions: moves('push-image'),
  },
  {
    name: 'the owner of images',
    features: ['images', 'teams'],
    hosts: 1,
    rounds: 30,
    opening: moves('push-image transfer-namespace'),
    changes: moves('push-image push-image transfer-namespace set-replication'),
  },
  {
    name: 'users and members',
    features: ['teams'],
    hosts: 2,
    rounds: 26,
    opening: moves('create-user add-ssh-key create-token create-team-robot'),
    changes: [
      ...moves('add-member add-member', IN_RED),
      ...moves('add-ssh-key remove-user create-user create-token create-team-robot'),
    ],
    faults: moves('partition'),
    reactions: [...moves('remove-member add-member', IN_RED), ...moves('revoke-token')],
  },
  {
    name: 'placement',
    features: ['placement'],
    hosts: 3,
    rounds: 18,
    opening: [move('deploy-app', { ...STATELESS, replicas: 2 })],
    changes: [...moves('deploy-apart deploy-app', STATELESS), move('upgrade-app', { app: 'shop/api', tag: 2 })],
    faults: moves('kill-agent stop-agent'),
  },
  {
    name: 'cordons and drains',
    features: ['apps', 'hosts'],
    hosts: 2,
    rounds: 30,
    opening: [move('deploy-app', { ...STATELESS, replicas: 3 })],
    changes: [...moves('cordon cordon drain drain', { host: 'h2' }), ...moves('deploy-app restart-app', STATELESS)],
    reactions: moves('cancel-drain'),
    reactsTo: 'drain',
  },
  {
    name: 'the visitors of a stack',
    features: ['apps', 'routes', 'volumes'],
    hosts: 2,
    rounds: 16,
    opening: twoAppsIn('shop'),
    changes: [move('add-route', { tcp: false }), ...moves('restart-app restart-app'), move('scale')],
    faults: moves('kill-agent stop-agent'),
  },
  {
    name: 'the domain of two stacks',
    features: ['apps', 'routes', 'backups'],
    hosts: 1,
    stacks: 2,
    rounds: 36,
    opening: ['shop', 'blog'].flatMap((stack) => [...twoAppsIn(stack), move('back-up', { stack, ...WHOLE })]),
    changes: [
      move('add-route', { tcp: false, domain: 'www.red.test' }),
      move('remove-stack', { purge: false, 'source only': false }),
      move('restore', WHOLE),
    ],
  },
  {
    name: 'previews',
    features: ['previews', 'routes'],
    hosts: 1,
    rounds: 14,
    opening: [
      move('connect-git'),
      move('add-route', { tcp: false, policy: true }),
      move('set-previews', { enabled: true, data: false }),
    ],
    changes: [
      ...moves('push-pull-request push-pull-request refresh-previews push-commit add-route close-pull-request', {
        'from a fork': false,
      }),
      move('set-previews', { enabled: true }),
    ],
  },
  {
    name: 'an old mesh',
    features: ['compose', 'apps', 'routes', 'secrets', 'standbys', 'backups', 'databases', 'images'],
    hosts: 3,
    stacks: 2,
    rounds: 8,
    opening: [
      move('deploy-compose', { ...WITH_DATA, standby: true }),
      ...moves('deploy-app add-route set-secret create-database push-image create-mesh-robot'),
    ],
    changes: moves('deploy-compose deploy-app add-route set-standby move-volume back-up restore push-image scale'),
    faults: moves('40-days-pass off-for-40-days off-for-40-days'),
    reactions: [
      ...moves('remove-app delete-route delete-secret delete-image delete-backup delete-database revoke-token'),
      move('remove-stack', { purge: true }),
    ],
  },
];
