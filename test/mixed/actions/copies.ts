import { isAccepted } from '../client.ts';
import { DATABASE, HEALTHY_DEADLINE_MS, isTemporary, storeOf } from '../test-app.ts';
import { type Action, flags, sends, type Turn } from './action.ts';
import { archiveOf } from './builds.ts';
import { replaces } from './volumes.ts';

const snapshots = { features: ['snapshots'] } as const;
const backups = { features: ['backups'] } as const;
const forks = { features: ['forks'] } as const;
const everyMinute = { expression: '* * * * *' };
const healthyDeadlineMs = HEALTHY_DEADLINE_MS;

/** Returns the names under which the ledger knows the volumes of a plan. */
export const storesOf = (volumes: readonly { readonly stack: string; readonly volume: string }[] = []) =>
  volumes.map(({ stack, volume }) => `${stack}/${storeOf(volume)}`);

/** A restore of a stack also replaces the data of the linked databases in its plan. */
export const restores = (stack: string, planned: readonly string[] = []) => ({
  stops: [`${stack}/*`, `*/${DATABASE}`],
  discards: [`${stack}/*`, ...planned],
});

async function volumeSnapshot(turn: Turn) {
  return turn.recent((await turn.client.list('listSnapshots')).filter(({ stack }) => !isTemporary(stack)));
}

async function stackSnapshot(turn: Turn) {
  const { name: stack } = (await turn.stack()) ?? {};
  if (stack === undefined) return;
  const found = turn.recent(await turn.client.list('listStackSnapshots', { params: { stack } }));
  return found && { params: { stack, snapshot: found.id }, createdAt: found.createdAt };
}

/** Snapshots, off-site backups, drills and forks. */
export const copyActions: Readonly<Record<string, Action>> = {
  'snapshot-volume': sends('createSnapshot', { ...snapshots, weight: 3 }, async (turn) => {
    const [volume, stop] = [await turn.volume(), turn.maybe('stop', true, 0.2)];
    if (volume === undefined) return;
    const { path, params, stack } = volume;
    return {
      command: `volume snapshot create ${path}${flags({ stop })}`,
      request: { params, body: { stop } },
      stops: stop ? [`${stack}/*`] : [],
    };
  }),
  'restore-volume': sends(
    'restoreSnapshot',
    { ...snapshots, weight: 1.2, follows: ['snapshot-volume'] },
    async (turn) => {
      const [found, to] = [await volumeSnapshot(turn), turn.maybe('elsewhere', turn.host())];
      if (found === undefined) return;
      const { stack, volume, id, origin, createdAt } = found;
      // The volume of a database may have been filled by an import or an upgrade at that time.
      const hasRows = origin !== 'imported' && storeOf(volume) === volume;
      const request = { params: { stack, volume }, body: { snapshot: id, to } };
      return {
        command: `volume restore ${stack}/${volume} ${id}${flags({ to })}`,
        request,
        ...replaces({ stack, name: volume }),
        restoresTo: hasRows ? createdAt : undefined,
      };
    },
  ),
  'delete-snapshot': sends('deleteSnapshot', { ...snapshots, weight: 0.7 }, async (turn) => {
    const { stack = '', volume, id } = (await volumeSnapshot(turn)) ?? {};
    if (id === undefined) return;
    return { command: `volume snapshot rm ${stack}/${volume} ${id}`, request: { params: { stack, snapshot: id } } };
  }),
  'import-snapshot': sends('importSnapshot', { ...snapshots, weight: 0.4 }, async (turn) => {
    const volume = await turn.volume(({ name }) => name === 'data');
    const upload = await archiveOf({ rows: `imported-${turn.release.name}\n` });
    return (
      volume && {
        command: `volume snapshot create ${volume.path} --from-file rows.tar.gz`,
        request: { params: volume.params },
        upload,
      }
    );
  }),
  'schedule-snapshots': sends('setSnapshotSchedule', { ...snapshots, weight: 0.7 }, async (turn) => {
    const volume = await turn.volume();
    const body = { schedule: everyMinute, keep: 2 };
    return (
      volume && {
        command: `volume set ${volume.path} --schedule '* * * * *' --keep 2`,
        request: { params: volume.params, body },
      }
    );
  }),
  'unschedule-snapshots': sends(
    'deleteSnapshotSchedule',
    { ...snapshots, weight: 0.5, follows: ['schedule-snapshots'] },
    async (turn) => {
      const { stack = '', volume } =
        turn.dice.recent('schedule', await turn.client.list('listSnapshotSchedules')) ?? {};
      return volume === undefined
        ? undefined
        : { command: `volume set ${stack}/${volume} --no-schedule`, request: { params: { stack, volume } } };
    },
  ),
  'snapshot-stack': sends('createStackSnapshot', { ...snapshots, weight: 3 }, async (turn) => {
    const [{ name: stack } = {}, stop] = [await turn.stack(), turn.maybe('stop', true, 0.2)];
    if (stack === undefined) return;
    const request = { params: { stack }, body: { stop } };
    return {
      command: `stack snapshot create ${stack}${flags({ stop })}`,
      request,
      stops: stop ? restores(stack).stops : [],
    };
  }),
  'restore-stack': sends(
    'restoreStackSnapshot',
    { ...snapshots, weight: 1.5, follows: ['snapshot-stack'], alsoWrites: ['planStackRestore'] },
    async (turn) => {
      const { params, createdAt } = (await stackSnapshot(turn)) ?? {};
      if (params === undefined) return;
      const plan = await turn.client.get('planStackRestore', { params, body: {} });
      const dryRun = { isAccepted: plan?.errors.length === 0 };
      return {
        command: `stack restore ${params.stack} ${params.snapshot}`,
        request: { params, body: {} },
        dryRun,
        ...restores(params.stack, storesOf(plan?.volumes)),
        restoresTo: createdAt,
      };
    },
  ),
  'delete-stack-snapshot': sends('deleteStackSnapshot', { ...snapshots, weight: 0.7 }, async (turn) => {
    const { params } = (await stackSnapshot(turn)) ?? {};
    return params && { command: `stack snapshot rm ${params.stack} ${params.snapshot}`, request: { params } };
  }),

  'back-up': sends(
    'startBackupOperation',
    { ...backups, weight: 4, follows: ['drill', 'restore-backup', 'schedule-backups'], isForAdmins: true },
    ({ dice }) => {
      const verb = dice.pick('kind', ['run', 'run', 'run', 'run', 'prune', 'prune', 'check']);
      return { command: `backup ${verb} --target main`, request: { body: { kind: `backup-${verb}`, target: 'main' } } };
    },
  ),
  'schedule-backups': sends('putBackupSchedule', { ...backups, weight: 0.7, isForAdmins: true }, ({ dice }) => {
    const [expression, last] = [dice.pick('schedule', ['*/2 * * * *', '@yearly']), dice.int('keep', 1, 3)];
    const body = { schedule: expression, keepLast: last, keepDaily: 0, keepWeekly: 0, keepMonthly: 0 };
    return {
      command: `setting set backup-schedule --schedule '${expression}' --keep-last ${last} --yes`,
      request: { body },
    };
  }),
  'unschedule-backups': sends('deleteSetting', { ...backups, weight: 0.4, isForAdmins: true }, () => ({
    command: 'setting rm backup-schedule',
    request: { params: { setting: 'backup-schedule' } },
  })),
  'restore-volume-backup': sends('restoreVolumeBackup', { ...backups, weight: 1 }, async (turn) => {
    const volume = await turn.volume();
    return (
      volume && {
        command: `volume restore ${volume.path} --backup`,
        request: { params: volume.params, body: {} },
        ...replaces(volume),
      }
    );
  }),
  'restore-backup': sends(
    'restoreStackBackup',
    { ...backups, weight: 2, alsoWrites: ['planStackBackupRestore'] },
    async (turn) => {
      const [stack, as] = [turn.stackName(), turn.maybe('as', 'copy')];
      const [newest] = await turn.client.list('listBackups', { query: { stack } });
      if (newest === undefined) return;
      const request = { params: { stack }, body: { backup: newest.id, as, healthyDeadlineMs } };
      const plan = await turn.client.get('planStackBackupRestore', request);
      return {
        command: `stack restore ${stack} --backup ${newest.id}${flags({ as })}`,
        request,
        dryRun: { isAccepted: plan?.errors.length === 0 },
        ...restores(as ?? stack, as ? [] : storesOf(plan?.volumes)),
        restoresTo: as ? undefined : newest.startedAt,
      };
    },
  ),
  drill: sends('startDrill', { ...backups, weight: 1 }, async (turn) => {
    const { name: stack } = (await turn.stack(({ hasSource }) => hasSource)) ?? {};
    if (stack === undefined) return;
    return { command: `backup drill ${stack}`, request: { params: { stack }, body: { healthyDeadlineMs } } };
  }),
  'schedule-drills': sends('putDrillSchedule', { ...backups, weight: 0.4 }, (turn) => {
    const request = { params: { stack: turn.stackName() }, body: { schedule: { expression: '@yearly' } } };
    return { command: `backup drill ${request.params.stack} --schedule @yearly`, request };
  }),
  'unschedule-drills': sends('deleteDrillSchedule', { ...backups, weight: 0.6 }, async ({ client }) => {
    const { stack } = (await client.list('listDrills')).find(({ schedule }) => schedule) ?? {};
    return stack === undefined ? undefined : { command: `backup drill ${stack} --off`, request: { params: { stack } } };
  }),
  'cancel-drill': sends('cancelDrill', { ...backups, weight: 1, follows: ['drill'] }, async ({ client }) => {
    const { stack } =
      (await client.list('listDrills')).find(({ drills }) => drills.some(({ phase }) => phase !== 'done')) ?? {};
    return stack === undefined
      ? undefined
      : { command: `backup drill ${stack} --cancel`, request: { params: { stack } } };
  }),

  fork: sends('forkStack', { ...forks, weight: 2, alsoWrites: ['planStackFork'] }, async (turn) => {
    const [{ name: stack } = {}, name] = [
      await turn.stack(({ hasSource }) => hasSource),
      turn.dice.pick('name', ['copy', 'copy', 'blog']),
    ];
    if (stack === undefined) return;
    const lift = turn.maybe('with its URL', ['url'] as const, 0.7);
    const request = { params: { stack }, body: { name, lift, healthyDeadlineMs } };
    const plan = await turn.client.send('planStackFork', request);
    const dryRun = { isAccepted: isAccepted(plan) && !plan.body?.notices.some(({ level }) => level === 'error') };
    return {
      command: `stack fork ${stack} ${name}${flags({ lift: lift?.[0] })}`,
      request,
      dryRun,
      stops: [`${name}/*`],
      // A fork that fails is removed.
      discards: [`${name}/*`],
    };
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
