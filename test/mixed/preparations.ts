// What a user does first if a step finds nothing to act on, or is refused. Each of these steps can have preparations of its own.

import type { Action } from './actions/action.ts';
import { actions } from './actions/index.ts';
import type { Choices } from './dice.ts';
import type { Layout } from './layout.ts';

export interface Preparation {
  /** An action or a fault. Of several, as in `deploy-compose|deploy-app`, the user takes the first that the run has. */
  readonly what: string;
  readonly choices?: Choices;
  /** The pause after it. */
  readonly gapMs?: number;
  /** How long a fault lasts. */
  readonly forMs?: number;
}

const step = (what: string, choices: Choices = {}, gapMs = 0): Preparation => ({ what, choices, gapMs });

const STACK = [step('deploy-compose|deploy-app|connect-git')];
const SOURCE = [step('deploy-compose|connect-git')];
const API = [step('deploy-app', { 'has volumes': false })];
const VOLUME = [step('deploy-compose|deploy-app|connect-git', { db: true, 'has volumes': true })];
const BACKUP = [step('back-up', { 'one volume': false })];
const DATABASE = [step('create-database')];
const GIT = [step('connect-git')];
const DEFINITION = [step('define-build')];
const IMAGE = [step('push-image')];
const REMOVE_COPY = step('remove-copy');
const CANARY = [step('upgrade-app', { canary: true, tag: 2, 'stops first': false, strategy: false })];

/** The steps that create what an action needs, by the actions that need it. */
const byActions: Readonly<Record<string, readonly Preparation[]>> = {
  'remove-stack rename-stack transfer-stack build-upload add-route apply': STACK,
  'upgrade-app scale restart-app set-app remove-app undeploy': STACK,
  'stop-container restart-container kill-container remove-container delete-route': STACK,
  'set-variable promote apply-earlier-export': SOURCE,
  fork: [REMOVE_COPY, ...SOURCE],
  'restore-as': [REMOVE_COPY, ...BACKUP],
  'roll-back-stack': [
    step('deploy-compose|push-commit', { stack: 'shop' }, 12_000),
    step('deploy-compose|push-commit', { stack: 'shop' }),
  ],
  'create-version autoscale deploy-apart': API,
  'roll-back-app delete-version': [step('upgrade-app', { canary: false, tag: 2 })],
  'steer-rollout shift-traffic': CANARY,
  cancel: [step('deploy-compose|deploy-app|push-commit', { 'starts slowly': true })],
  'start-container': [step('stop-container')],
  'stop-autoscaling': [step('autoscale')],
  'undelete-stack purge-stack': [step('remove-stack', { purge: false, 'source only': false })],
  'delete-secret': [step('set-secret')],
  'run-cron-job': [step('deploy-compose|push-commit', { cron: true })],
  'stop-job': [step('run-job', { seconds: 20 })],
  'delete-network': [step('create-network')],
  'remove-resource': [step('set-resource')],

  'push-commit set-git-settings disconnect-git set-webhook set-previews push-pull-request': GIT,
  'delete-webhook': [step('set-webhook')],
  'confirm-push': [
    step('push-commit', { db: true, policy: true }, 25_000),
    step('push-commit', { db: false, policy: false }),
  ],
  'refresh-previews': [step('set-previews', { enabled: true })],
  'close-pull-request': [step('push-pull-request')],
  'approve-preview': [
    step('set-previews', { enabled: true }),
    step('push-pull-request', { 'from a fork': true }),
    step('refresh-previews'),
  ],
  'remove-preview': [
    step('set-previews', { enabled: true }),
    step('push-pull-request', { 'from a fork': false }),
    step('refresh-previews'),
  ],
  'delete-build-definition start-build push-to-build set-build-webhook': DEFINITION,
  'delete-build-webhook': [step('set-build-webhook')],
  'cancel-build rerun-build': [step('start-build')],
  'delete-image delete-repository set-retention set-immutable-tags': IMAGE,
  'set-replication': [step('push-image', { shared: true }), step('transfer-namespace', {}, 4_000)],
  'deploy-own-image': [...API, ...IMAGE],

  'move-volume reset-volume set-standby upload-volume back-up': VOLUME,
  'delete-volume': [step('create-volume', { name: 'spare' })],
  'delete-old-copy switch-to-old-copy convert-old-copy': [step('move-volume|reset-volume')],
  'fail-over': [
    step('set-standby', { on: true, automatic: false }, 15_000),
    { what: 'power-cut', choices: { 'hits a steward': false, 'hits data': true }, forMs: 25_000 },
  ],
  'delete-backup list-files upload-backup restore restore-file drill': BACKUP,
  'undo-restore': [step('restore', { 'without a backup': false })],
  'lift-fork-limits': [step('fork', { 'with its URL': false })],
  'delete-database convert-database upgrade-database update-database import-database rotate-password': DATABASE,
  'restore-to-time restore-table': [
    step('create-database', { stack: 'shop' }, 8_000),
    step('back-up', { stack: 'shop', 'one volume': false }, 12_000),
  ],
  'link-database': [...DATABASE, ...STACK],
  'unlink-database': [step('link-database')],
  'undo-adoption remove-old-containers': [step('adopt', { db: true })],
  'adopt-database': [step('deploy-postgres')],

  'accept-invitation decline-invitation': [step('invite-member')],
  'add-ssh-key create-token remove-user': [step('create-user')],
  'revoke-token': [step('create-mesh-robot')],
  'remove-member': [step('add-member')],
  'revoke-grant': [step('grant')],
  'revoke-approval': [step('deploy-compose|deploy-app', { 'has a need': true, need: 'priority', approves: true })],
  'take-domain': [step('assign-domain')],
  'release-name': [step('transfer-namespace')],
  'delete-cluster add-cluster-host': [step('create-cluster')],
  'remove-cluster-host': [step('add-cluster-host')],
  'retire-host': [
    step('join-host', {}, 10_000),
    step('drain', { host: 'h2', 'a host with a fault': false, 'with volumes': true }),
  ],
  'cancel-drain': [step('drain')],
};

const preparations = new Map(
  Object.entries(byActions).flatMap(([names, steps]) => names.split(' ').map((name) => [name, steps])),
);

/** What a user does to a stack after a refusal, by the code of its message. */
const remedies: Readonly<Record<string, Preparation>> = {
  'stopped-stacks.in-bin': step('undelete-stack'),
  'pushes.local-files': step('disconnect-git'),
  'secrets.field-unknown': step('set-secret', { restart: false }),
  'network.not-found': step('create-network'),
  'databases.exists': step('delete-database'),
  'links.database-linked': step('unlink-database'),
};

const fits = ({ features: wanted, hostsMin = 1 }: Action, { features, hosts }: Layout) =>
  hosts >= hostsMin && wanted.every((feature) => features.includes(feature));

/** Returns a preparation with the one action that a run has for it. */
function resolve(preparation: Preparation, layout: Layout): Preparation | undefined {
  const what = preparation.what.split('|').find((name) => !(name in actions) || isUsable(name, layout));
  return what === undefined ? undefined : { ...preparation, what };
}

/** Checks whether a run has the features and hosts for an action, and for its preparations. */
export function isUsable(name: string, layout: Layout): boolean {
  const action = actions[name];
  return (
    action !== undefined &&
    fits(action, layout) &&
    (preparations.get(name) ?? []).every((each) => resolve(each, layout))
  );
}

export const preparationsOf = (name: string, layout: Layout): Preparation[] =>
  (preparations.get(name) ?? []).flatMap((each) => resolve(each, layout) ?? []);

/** @param codes those of the messages in a refusal */
export function remedyFor(codes: readonly string[], layout: Layout): Preparation | undefined {
  const [remedy] = codes.flatMap((code) => remedies[code] ?? []);
  return remedy && resolve(remedy, layout);
}
