import type { ApiBody } from '../../../protocol/api-client.ts';
import type { Backup } from '../../../protocol/schemas/data/backups/backup.ts';
import type { RestorePlan } from '../../../protocol/schemas/data/backups/restore.ts';
import { ROWS_PATH, watchRestore } from '../checks/restored-data.ts';
import type { Client } from '../client.ts';
import { DATABASE, HEALTHY_DEADLINE_MS, isTemporary, stacks, storeOf, TARGET } from '../test-app.ts';
import { type Action, flags, intentOf, sends, type Turn } from './action.ts';
import { archiveOf } from './builds.ts';

type RestoreRequest = ApiBody<'restoreStack'>;

const backups = { features: ['backups'] } as const;
const forks = { features: ['forks'] } as const;
const healthyDeadlineMs = HEALTHY_DEADLINE_MS;

/** Returns the names under which the ledger knows the volumes of a plan. */
export const storesOf = (plan: RestorePlan | undefined): string[] =>
  plan?.volumes.map(({ stack, name }) => `${stack}/${storeOf(name)}`) ?? [];

/** Returns the apps that a restore stops and starts again, because it replaces their volume. */
const writersOf = (plan: RestorePlan | undefined): string[] =>
  plan?.volumes.flatMap(({ stack, name }) => (name === 'data' ? `${stack}/db` : [])) ?? [];

const appsAndDatabasesOf = (stack: string) => [`${stack}/*`, `*/${DATABASE}`];

const placeFlags = (places: readonly string[] = []) => places.map((to) => flags({ to })).join('');

function choosePlaces({ layout, dice }: Turn): string[] | undefined {
  const choices = { default: undefined, mesh: ['mesh'], target: [TARGET], both: ['mesh', TARGET] };
  return layout.features.includes('targets')
    ? choices[dice.pick('places', ['default', 'mesh', 'target', 'target', 'both'])]
    : undefined;
}

/** Picks a backup of a stack, which may have been removed. */
async function chooseBackup(turn: Turn, isWanted: (backup: Backup) => boolean = () => true) {
  const first = turn.stackName();
  for (const stack of new Set([first, ...stacks])) {
    const found = turn.dice.recent(
      'backup',
      (await turn.client.list('listBackups', { query: { stack } })).filter(isWanted),
    );
    if (found !== undefined) return { ...found, stack: found.stack ?? stack };
  }
  return undefined;
}

/** Returns a plan, and the request that accepts its risks. */
export async function planRestore(client: Client, stack: string, body: RestoreRequest) {
  const params = { stack };
  const plan = await client.get('planRestore', { params, body });
  const request = { params, body: { ...body, healthyDeadlineMs, acceptedRisks: plan?.risks?.map(({ id }) => id) } };
  return { request, plan, dryRun: { isAccepted: plan?.notices.every(({ level }) => level !== 'error') === true } };
}

async function restoreInPlace(turn: Turn, backup: Backup & { readonly stack: string }, options: RestoreRequest = {}) {
  const { stack, id, cause, takenAt } = backup;
  const { only, host, place, isDataOnly, skipBackup } = options;
  const { request, plan, dryRun } = await planRestore(turn.client, stack, { ...options, backup: id });
  const checkResult = await watchRestore(turn.run, stack, plan);
  const chosen = flags({ only: only?.[0], host, from: place, 'data-only': isDataOnly, 'no-undo': skipBackup });
  return {
    command: `restore ${stack} --backup ${id}${chosen}`,
    note: cause,
    request,
    dryRun,
    plan,
    stops: appsAndDatabasesOf(stack),
    starts: writersOf(plan),
    // Unless the mesh is settled, the request can get another plan.
    discards: [...new Set([...storesOf(plan), ...backup.volumes.map((each) => `${each.stack}/${storeOf(each.name)}`)])],
    restoresTo: cause === 'upload' ? undefined : takenAt,
    after: ({ id }: { readonly id: string }) => void checkResult(id),
  };
}

async function restoreAs(turn: Turn, stack: string, source: RestoreRequest) {
  const taken = (await turn.client.list('listStacks')).map(({ name }) => name);
  const as = [turn.dice.pick('name', ['copy', 'copy', 'blog']), 'copy', 'blog'].find((name) => !taken.includes(name));
  if (as === undefined) return;
  const lift = turn.maybe('with its URL', 'url', 0.7);
  const { request, dryRun, plan } = await planRestore(turn.client, stack, { ...source, as, lift: lift && [lift] });
  const command = source.backup ? `restore ${stack} --backup ${source.backup} --as` : `stack fork ${stack}`;
  // A fork that fails is removed.
  return {
    command: `${command} ${as}${flags({ lift })}`,
    request,
    dryRun,
    plan,
    stops: [`${as}/*`],
    discards: [`${as}/*`],
  };
}

/** Backups, restores, drills and forks. */
export const backupActions: Readonly<Record<string, Action>> = {
  'back-up': sends(
    'createBackup',
    { ...backups, weight: 6, follows: ['upgrade-database', 'restore'] },
    async (turn) => {
      const { name: stack } = (await turn.stack()) ?? {};
      if (stack === undefined) return;
      const only = turn.maybe('one volume', await turn.volume((volume) => volume.stack === stack), 0.2)?.name;
      const [places, mode] = [choosePlaces(turn), turn.maybe('stop', 'stop', 0.2)];
      return {
        command: `backup create ${stack}${flags({ only, stop: mode && true })}${placeFlags(places)}`,
        request: { body: { stack, places, mode, only: only === undefined ? undefined : [only] } },
        stops: mode ? appsAndDatabasesOf(stack) : [],
      };
    },
  ),
  'back-up-mesh': sends('createBackup', { ...backups, weight: 2, isForAdmins: true }, (turn) => {
    const places = choosePlaces(turn);
    return { command: `backup create${placeFlags(places)}`, request: { body: { places } } };
  }),
  'delete-backup': sends('deleteBackup', { ...backups, weight: 1, follows: ['restore'] }, async (turn) => {
    const listed = (await turn.client.list('listBackups')).filter(({ stack }) => !stack || !isTemporary(stack));
    const found = turn.dice.recent('backup', listed);
    return found && { command: `backup rm ${found.id}`, request: { params: { backup: found.id } } };
  }),
  'maintain-target': sends(
    'maintainBackupTarget',
    { features: ['targets'], weight: 2, follows: ['drill', 'restore', 'delete-backup'], isForAdmins: true },
    ({ dice }) => {
      const kind = dice.pick('kind', ['prune', 'prune', 'check']);
      return { command: `backup target ${kind} ${TARGET}`, request: { params: { name: TARGET }, body: { kind } } };
    },
  ),
  'schedule-backups': sends('setBackupSchedule', { ...backups, weight: 1.4 }, (turn) => {
    const [stack, places] = [turn.maybe('of a stack', turn.stackName(), 0.7), choosePlaces(turn)];
    const [expression, last] = [
      turn.dice.pick('schedule', ['* * * * *', '*/2 * * * *', '@yearly', '@yearly']),
      turn.dice.pick('keep', [1, 1, 2, 3]),
    ];
    const keep = { last, daily: 0, weekly: 0, monthly: 0 };
    return {
      command: `backup schedule ${stack ?? ''} --cron '${expression}' --keep-last ${last}${placeFlags(places)}`,
      request: { body: { stack, places, keep, isEnabled: true, schedule: { expression } } },
    };
  }),
  'unschedule-backups': sends('setBackupSchedule', { ...backups, weight: 0.7 }, (turn) => {
    const [stack, reset] = [turn.maybe('of a stack', turn.stackName(), 0.7), turn.dice.chance('reset')];
    return {
      command: `backup schedule ${stack ?? ''}${flags({ reset, off: !reset })}`,
      request: { body: reset ? { stack, reset } : { stack, isEnabled: false } },
    };
  }),
  'list-files': {
    ...backups,
    weight: 1,
    routes: [],
    async choose(turn) {
      const { stack, id = '', volumes = [] } = (await chooseBackup(turn)) ?? {};
      const volume = turn.dice.among('volume', volumes, ({ name }) => name);
      if (stack === undefined || volume?.stack !== stack) return;
      return intentOf('listBackupFiles', {
        command: `backup files ${stack}/${volume.name} --backup ${id}`,
        request: { params: { backup: id }, query: { stack, volume: volume.name, path: '/' } },
      });
    },
  },
  'upload-volume': sends('uploadBackup', { ...backups, weight: 0.4 }, async (turn) => {
    const volume = await turn.volume(({ name }) => name === 'data');
    if (volume === undefined) return;
    return {
      command: `volume import ${volume.path} rows.tar.gz`,
      note: 'only its upload',
      request: { params: { stack: volume.stack }, query: { volume: volume.name } },
      upload: await archiveOf({ [ROWS_PATH.slice(1)]: `imported-${turn.release.name}\n` }),
    };
  }),
  'upload-backup': sends('uploadBackup', { ...backups, weight: 0.7 }, async (turn) => {
    const { stack = '', id } = (await chooseBackup(turn)) ?? {};
    if (id === undefined) return;
    const { file } = await turn.client.send('downloadBackup', { params: { backup: id }, query: { stack } });
    return file && { command: `backup upload ${id}.age ${stack}`, request: { params: { stack } }, upload: file };
  }),

  restore: sends(
    'restoreStack',
    { ...backups, weight: 4, follows: ['back-up', 'upload-volume', 'upload-backup'], alsoWrites: ['planRestore'] },
    async (turn) => {
      const backup = await chooseBackup(turn);
      if (backup === undefined) return;
      const own = backup.volumes.filter(({ stack }) => stack === backup.stack);
      const part = turn.maybe(
        'one volume',
        turn.dice.among('volume', own, ({ name }) => name),
      );
      return restoreInPlace(turn, backup, {
        only: part && [part.database?.name ?? part.name],
        host: turn.maybe('elsewhere', turn.host(), 0.15),
        place: turn.maybe('from one place', turn.dice.pick('place', backup.places)),
        isDataOnly: turn.maybe('only the data', true, 0.15),
        skipBackup: turn.maybe('without a backup', true, 0.15),
      });
    },
  ),
  'restore-to-time': sends('restoreStack', { features: ['backups', 'databases'], weight: 2 }, async (turn) => {
    const database = await turn.database();
    if (database === undefined) return;
    const { stack, path } = database;
    const atMs = turn.run.world.nowMs() - 1_000 * turn.dice.int('seconds ago', 1, 30);
    const at = new Date(atMs).toISOString();
    const { request, plan, dryRun } = await planRestore(turn.client, stack, {
      at,
      only: [DATABASE],
      allowShared: true,
    });
    return {
      command: `restore ${stack} --only ${DATABASE} --at ${at} --allow-shared`,
      request,
      dryRun,
      plan,
      stops: appsAndDatabasesOf(stack),
      discards: [path],
      // The simulated server dates a row by the poll that finds it, which a fault can delay.
      restoresTo: plan?.takenAt,
    };
  }),

  'undo-restore': sends('restoreStack', { ...backups, weight: 1 }, async (turn) => {
    const backup = await chooseBackup(turn, ({ cause }) => cause === 'restore');
    return backup && restoreInPlace(turn, backup);
  }),
  'restore-as': sends('restoreStack', { ...backups, weight: 1 }, async (turn) => {
    const backup = await chooseBackup(turn, ({ deploy }) => deploy !== undefined);
    return backup && restoreAs(turn, backup.stack, { backup: backup.id });
  }),
  'restore-table': sends('restoreStack', { features: ['backups', 'databases'], weight: 1 }, async (turn) => {
    const backup = await chooseBackup(turn, ({ volumes }) => volumes.some(({ database }) => database));
    if (backup === undefined) return;
    const { stack, id } = backup;
    const { request } = await planRestore(turn.client, stack, { backup: id, table: 'prices', replaceTable: true });
    return { command: `restore ${stack} --backup ${id} --table prices`, request };
  }),
  // It is not confirmed, so the ledger must find every row afterwards.
  'restore-file': sends('restoreStack', { ...backups, weight: 0.5 }, async (turn) => {
    const backup = await chooseBackup(turn, ({ volumes }) => volumes.some(({ name }) => name === 'data'));
    if (backup === undefined) return;
    const { stack, id } = backup;
    const { request, plan } = await planRestore(turn.client, stack, { backup: id, only: ['data'], file: ROWS_PATH });
    if (plan?.file?.replacedBytes === undefined) return;
    return { command: `restore ${stack} --backup ${id} --only data --file ${ROWS_PATH}`, request };
  }),
  drill: sends('restoreStack', { ...backups, weight: 1 }, async (turn) => {
    const { stack } = (await chooseBackup(turn, ({ deploy }) => deploy !== undefined)) ?? {};
    if (stack === undefined) return;
    const request = { params: { stack }, body: { isDrill: true, healthyDeadlineMs } };
    return { command: `backup drill ${stack}`, request };
  }),
  'schedule-drills': sends('setBackupSchedule', { ...backups, weight: 0.6 }, (turn) => {
    const [stack, expression] = [turn.stackName(), turn.maybe('on', '@yearly', 0.6)];
    return {
      command: `backup drill ${stack}${flags({ schedule: expression, off: !expression })}`,
      request: { body: { stack, drill: expression ? { schedule: { expression } } : null } },
    };
  }),
  'set-updates': sends('setUpdates', { ...backups, weight: 0.6 }, (turn) => {
    const stack = turn.stackName();
    const isEnabled = turn.dice.chance('on', 0.7);
    const minAgeMs = turn.maybe('at once', 0, 0.5);
    // That app has no upstream image, so only `update-database` deploys one.
    const body = { reset: true, isEnabled, minAgeMs, apps: ['web'], healthyForMs: 5_000 };
    const chosen = flags({ on: isEnabled, off: !isEnabled, 'min-age': minAgeMs?.toString() });
    return {
      command: `stack updates set ${stack} --reset${chosen} --app web --healthy-for 5s`,
      request: { params: { stack }, body },
    };
  }),

  fork: sends('restoreStack', { ...forks, weight: 2 }, async (turn) => {
    const stack = await turn.stack(({ hasSource }) => hasSource);
    return stack && restoreAs(turn, stack.name, { at: 'now' });
  }),
  'lift-fork-limits': sends('setForkLimits', { ...forks, weight: 0.7 }, async (turn) => {
    const [{ name: stack } = {}, limit] = [
      await turn.stack(({ fork }) => fork),
      turn.dice.pick('limit', ['cron', 'network', 'url']),
    ];
    if (stack === undefined) return;
    return {
      command: `stack set ${stack} --lift ${limit}`,
      request: { params: { stack }, body: { lift: [limit] } },
      stops: [`${stack}/*`],
    };
  }),
};
