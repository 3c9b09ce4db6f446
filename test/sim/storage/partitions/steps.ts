/*
 * The rows and columns of the matrix. Each of the `dataSteps` runs on one side of a cut against each of the `otherSteps`, and
 * against each of the `dataSteps`, on the other side. A step says what it needs, so that few runs end in a refusal.
 */
import { MiB } from '../../../mixed/test-app.ts';
import { backUp, keepBackups, meshBackupsOf } from './backups.ts';
import { type Allowed, FIRST_ROW, type Ledger } from './ledger.ts';
import { type Side, spareHostsOf } from './placement.ts';
import {
  changeSpec,
  composeRequestOf,
  databaseRequestOf,
  IMAGE,
  onApp,
  onDatabase,
  onStack,
  READER,
  rollout,
  type Subject,
  volumeOf,
} from './stack.ts';
import { APP, type Outcome, STACK, type User } from './user.ts';

const HOUR_MS = 3_600_000;
export const DAY_MS = 24 * HOUR_MS;
export const TTL_MS = HOUR_MS;
/** A rollout cannot end while the data is on the other side, so users do not wait long for one. */
const BRIEFLY_MS = 5_000;

/** What must exist before the cut. Standbys, old copies and replicas are placed on the side of the step that needs them. */
export type Need =
  | 'no stack'
  | 'time to live'
  | 'second version'
  | 'upgrade'
  | 'old copy'
  | 'backup'
  | 'backup in the mesh'
  | 'scheduled backups'
  | 'standby'
  | 'high availability'
  | 'bin';

/** What a step works with on its side of the cut. */
export interface Turn {
  readonly subject: Subject;
  readonly side: Side;
  readonly user: User;
  readonly ledger: Ledger;
  /** The name that the volume had at first. */
  readonly firstVolume: string;
  /** Writes a row through this side, and returns whether an app has acknowledged it. */
  writeRow(deadlineMs: number, app?: string): Promise<boolean>;
}

export interface Step {
  /** Default: both. */
  readonly only?: Subject;
  readonly needs?: readonly Need[];
  /** The needs of other steps with which Shoal always refuses this one. */
  readonly excludes?: readonly Need[];
  /** Checks whether the step can take effect on a side. Default: on any. */
  readonly fits?: (side: Side) => boolean;
  /** True if the step fails on a side without the data until that side has noticed the cut. */
  readonly isReaction?: boolean;
  /** True if only one side can run it, such as the side that has the old copy. */
  readonly isOneSided?: boolean;
  /** What the opposite side does before its own step. */
  readonly opposite?: (turn: Turn) => Promise<Outcome>;
  /** How long the cut lasts after both steps. */
  readonly thenWaitsMs?: number;
  readonly run: (turn: Turn) => Promise<Outcome>;
}

const hasData = (side: Side) => side.dataHost !== undefined;
const hasSpareHost = (side: Side) => spareHostsOf(side).length > 0;
const hasDataAndMajority = (side: Side) => hasData(side) && side.hasMajority;

const onVolume = async ({ user, subject }: Turn) => ({ stack: STACK, volume: await volumeOf(user, subject) });

async function onOldCopy(turn: Turn) {
  const params = { stack: STACK, volume: turn.firstVolume };
  const volume = await turn.user.get('getVolume', { params });
  return { ...params, copy: volume?.oldCopies[0]?.id ?? '0'.repeat(26) };
}

/** Runs a command that changes data. Clients on its side write a row before it and after it, if they reach a server. */
const changing =
  (command: (turn: Turn) => Promise<Outcome>) =>
  async (turn: Turn): Promise<Outcome> => {
    await turn.writeRow(0);
    const outcome = await command(turn);
    if (outcome !== 'refused') turn.ledger.change(APP, turn.side.name);
    await turn.writeRow(outcome === 'done' ? 20_000 : 0);
    return outcome;
  };

/** Runs a command with which a user knowingly replaces the data, except for some rows. */
const replacing = (command: (turn: Turn) => Promise<Outcome>, survivors: readonly string[] = []) =>
  changing(async (turn) => {
    const outcome = await command(turn);
    if (outcome !== 'refused') turn.ledger.replace(turn.side.name, survivors);
    return outcome;
  });

/** Runs a command with which a user gives up something, and notes that in the ledger unless it is refused. */
const allowing =
  (allowed: Allowed, command: (turn: Turn) => Promise<Outcome>) =>
  async (turn: Turn): Promise<Outcome> => {
    const outcome = await command(turn);
    if (outcome !== 'refused') Object.assign(turn.ledger.allowed, allowed);
    return outcome;
  };

const writeRows = async ({ writeRow }: Turn): Promise<Outcome> => ((await writeRow(30_000)) ? 'done' : 'refused');

const resetVolume = replacing(async (turn) => {
  const to = turn.side.dataHost ?? turn.user.host;
  return turn.user.run('resetVolume', { params: await onVolume(turn), body: { to } });
});

/** Deletes the backups that this side knows, and waits until its hosts have freed their files. */
async function removeBackups({ user, ledger }: Turn): Promise<Outcome> {
  let outcome: Outcome = 'refused';
  for (const { id } of await meshBackupsOf(user)) {
    outcome = await user.run('deleteBackup', { params: { backup: id } });
    if (outcome !== 'refused') ledger.backups.delete(id);
  }
  await waitFor(user, HOUR_MS);
  return outcome;
}

const scale = ({ user }: Turn, replicas: number) =>
  user.run('scale', { params: { ...onApp, cluster: 'default' }, body: { replicas } }, BRIEFLY_MS);

const removeApp = allowing({ stop: 'app' }, ({ user, subject }) =>
  subject === 'app'
    ? user.run('deleteApp', { params: onApp }, BRIEFLY_MS)
    : user.run('deleteDatabase', { params: onDatabase }, BRIEFLY_MS),
);

const removeDatabaseWithData = allowing({ stop: 'app', deletion: 'app' }, ({ user }) =>
  user.run('deleteDatabase', { params: onDatabase, query: { volumes: true } }, BRIEFLY_MS),
);

const removeVolume = allowing({ deletion: 'app' }, async (turn) =>
  turn.user.run('deleteVolume', { params: await onVolume(turn) }),
);

/** Turns off a timer that would delete the data. */
const rescuing = (command: (turn: Turn) => Promise<Outcome>) => async (turn: Turn) => {
  const outcome = await command(turn);
  if (outcome === 'done') turn.ledger.allowed = {};
  return outcome;
};

const turnOffTtl = rescuing(async ({ user, subject }) => {
  const body = { ...composeRequestOf(subject, 'first'), ttlMs: 0 };
  const outcome = await user.run('deployStack', { params: onStack, body }, BRIEFLY_MS);
  const stack = await user.get('getStack', { params: onStack });
  return stack !== undefined && stack.expiresAt === undefined ? 'done' : outcome;
});

const undelete = rescuing(async ({ user }) => {
  const outcome = await user.run('undeleteStack', { params: onStack }, 4 * BRIEFLY_MS);
  const stack = await user.get('getStack', { params: onStack });
  return stack !== undefined && stack.status !== 'in-bin' ? 'done' : outcome;
});

/** Lets time pass during the cut, and gives the timers that are then due a moment to act. */
export async function waitFor({ world, say }: User, ms: number): Promise<Outcome> {
  await world.jump(ms);
  say(`${ms / HOUR_MS} hours have passed`);
  await world.sleep(2 * BRIEFLY_MS);
  return 'done';
}

/** The operations that change data. */
export const dataSteps = {
  write: { excludes: ['high availability'], fits: hasData, run: writeRows },
  move: {
    excludes: ['high availability'],
    fits: (side) => hasData(side) && hasSpareHost(side),
    run: changing(async (turn) => {
      const [to = ''] = spareHostsOf(turn.side);
      return turn.user.run('moveVolume', { params: await onVolume(turn), body: { to } });
    }),
  },
  reset: { excludes: ['high availability'], run: resetVolume },
  backup: {
    needs: ['backup in the mesh'],
    excludes: ['high availability'],
    isReaction: true,
    async run(turn) {
      // A side without the data needs a copy of its own. Its backup still starts from the same files.
      const prepared = await (hasData(turn.side) ? writeRows(turn) : resetVolume(turn));
      return prepared === 'done' ? backUp(turn.user, turn.subject, turn.ledger) : prepared;
    },
  },
  restore: {
    needs: ['backup'],
    isReaction: true,
    run: replacing(
      async ({ user }) => {
        const plan = await user.get('planRestore', { params: onStack, body: {} });
        const body = { acceptedRisks: plan?.risks?.map(({ id }) => id) };
        return user.run('restoreStack', { params: onStack, body });
      },
      [FIRST_ROW],
    ),
  },
  failover: {
    needs: ['standby'],
    excludes: ['high availability'],
    fits: (side) => !hasData(side),
    isReaction: true,
    run: changing(async (turn) => turn.user.run('failOverVolume', { params: await onVolume(turn) })),
  },
  'from-old-copy': {
    needs: ['old copy'],
    fits: hasSpareHost,
    isOneSided: true,
    async run(turn) {
      const { user } = turn;
      const outcome = await user.run('convertOldCopy', { params: await onOldCopy(turn), body: { name: READER } });
      if (outcome !== 'done') return outcome;
      const spec = { image: IMAGE, memoryBytes: 16 * MiB, volumes: [{ name: READER, target: '/data' }] };
      await user.run('deploy', { params: { stack: STACK, app: READER }, body: { spec, rollout } }, BRIEFLY_MS);
      await turn.writeRow(BRIEFLY_MS, READER);
      return outcome;
    },
  },
  import: {
    only: 'database',
    fits: hasDataAndMajority,
    run: replacing(({ user }) => user.importDump('imported\n')),
  },
  upgrade: {
    only: 'database',
    excludes: ['upgrade'],
    fits: hasDataAndMajority,
    run: changing(({ user }) => user.run('upgradeDatabase', { params: onDatabase, body: { version: '18' } })),
  },
  revert: {
    only: 'database',
    needs: ['upgrade'],
    excludes: ['high availability'],
    fits: hasData,
    run: replacing(
      async (turn) => turn.user.run('switchToOldCopy', { params: await onOldCopy(turn), body: {} }),
      [FIRST_ROW],
    ),
  },
  ha: {
    only: 'database',
    excludes: ['high availability', 'standby'],
    fits: (side) => hasData(side) && side.members.length >= 3,
    run: changing(({ user }) => user.run('convertDatabase', { params: onDatabase, body: { ha: true } })),
  },
  'ha-off': {
    only: 'database',
    needs: ['high availability'],
    fits: (side) => side.hasMajority,
    isReaction: true,
    run: changing(async (turn) => {
      // The conversion needs a primary, which this side may have to elect first.
      await writeRows(turn);
      return turn.user.run('convertDatabase', { params: onDatabase, body: { ha: false } });
    }),
  },
  'ha-failover': {
    only: 'database',
    needs: ['high availability'],
    fits: (side) => !hasData(side) && side.members.length >= 2,
    run: writeRows,
  },
  'first-deploy': {
    needs: ['no stack'],
    run: changing(({ user, subject, side }) =>
      subject === 'app'
        ? user.run('deployStack', { params: onStack, body: composeRequestOf(subject, side.name) })
        : user.run('createDatabase', { params: onStack, body: databaseRequestOf(hasData(side) ? '17' : '18') }),
    ),
  },
} as const satisfies Record<string, Step>;

/** The other writes to a stack, by users and by timers. */
const otherSteps = {
  restart: { run: ({ user }) => user.run('restartApp', { params: onApp, body: { rollout } }, BRIEFLY_MS) },
  stop: { run: allowing({ stop: 'app' }, (turn) => scale(turn, 0)) },
  'stop-and-start': {
    async run(turn) {
      const app = await turn.user.get('getApp', { params: onApp });
      const stopped = await scale(turn, 0);
      if (stopped === 'refused') return stopped;
      const started = await scale(turn, app?.deployments[0]?.replicas ?? 1);
      if (started === 'refused') turn.ledger.allowed.stop = 'app';
      return started;
    },
  },
  'app-set': { run: ({ user }) => user.run('putApp', { params: onApp, body: { keepVersions: 7 } }) },
  deploy: { run: ({ user }) => changeSpec(user, { labels: { release: 'third' } }, BRIEFLY_MS) },
  rollback: {
    needs: ['second version'],
    run: ({ user }) => user.run('rollBack', { params: onApp, body: { rollout } }, BRIEFLY_MS),
  },
  'stack-deploy': {
    only: 'app',
    fits: hasData,
    run: ({ user }) => user.run('deployStack', { params: onStack, body: composeRequestOf('app', 'third') }, BRIEFLY_MS),
  },
  'stack-rollback': {
    only: 'app',
    needs: ['second version'],
    fits: hasData,
    run: ({ user }) => user.run('rollbackStack', { params: onStack, body: {} }, BRIEFLY_MS),
  },
  'app-rm': { run: removeApp },
  'volume-rm': {
    async run(turn) {
      if (turn.subject === 'database') return removeDatabaseWithData(turn);
      await removeApp(turn);
      return removeVolume(turn);
    },
  },
  'stack-rm': {
    run: allowing({ stop: 'stack' }, ({ user }) => user.run('deleteStack', { params: onStack }, BRIEFLY_MS)),
  },
  'stack-purge': {
    run: allowing({ stop: 'stack', deletion: 'stack' }, ({ user }) =>
      user.run('deleteStack', { params: onStack, query: { purge: true, volumes: true } }, BRIEFLY_MS),
    ),
  },
  'old-copy-rm': {
    needs: ['old copy'],
    run: async (turn) => turn.user.run('deleteOldCopy', { params: await onOldCopy(turn) }),
  },
  'old-copy-expires': { needs: ['old copy'], run: ({ user }) => waitFor(user, DAY_MS + HOUR_MS) },
  'backup-rm': { needs: ['backup in the mesh'], run: removeBackups },
  'backups-expire': { needs: ['scheduled backups'], run: ({ user }) => keepBackups(user, 1), thenWaitsMs: DAY_MS },
  'ttl-expires': { needs: ['time to live'], opposite: turnOffTtl, run: ({ user }) => waitFor(user, 2 * TTL_MS) },
  'ttl-off': { needs: ['time to live'], run: turnOffTtl, thenWaitsMs: 2 * TTL_MS },
  'bin-empties': { needs: ['bin'], opposite: undelete, run: ({ user }) => waitFor(user, 15 * DAY_MS) },
} as const satisfies Record<string, Step>;

export const steps: Readonly<Record<StepName, Step>> = { ...dataSteps, ...otherSteps };
export type DataStepName = keyof typeof dataSteps;
export type StepName = DataStepName | keyof typeof otherSteps;
