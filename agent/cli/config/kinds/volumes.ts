import Type from 'typebox';
import { formatMessage, msg } from '../../../../protocol/messages/message.ts';
import type { Stack } from '../../../../protocol/schemas/stacks/stack.ts';
import { type Volume, VolumeChange, VolumeRequest } from '../../../../protocol/schemas/storage/volume.ts';
import { failoverDelaysMs } from '../../../../protocol/storage/standby-age.ts';
import { writeDuration } from '../../../../protocol/units.ts';
import { defineKind, type Kind, type Live, refuseChange, type Update, type Values } from '../kind.ts';
import { isOwnPart, type Mesh } from '../mesh.ts';
import { runningVersionOf } from './read-app.ts';

type Names = readonly string[];

/** Where the files describe a volume, which depends on what has created it. */
interface Place {
  readonly noun: string;
  readonly path: string;
  /** Returns the last name in `path` if the volume is in this place. */
  nameOf(volume: Volume, stack: Stack, mesh: Mesh): Promise<string | undefined>;
  /** Finds the volume after what creates it has been applied. */
  volumeOf(names: Names, mesh: Mesh): Promise<string>;
}

const databaseOf = async ({ stack, name }: Volume, mesh: Mesh) =>
  (await mesh.list('listDatabases')).find(
    (each) => each.stack === stack && [each.volume, `${each.volume}-etcd`].includes(name),
  );

/** Replicas and images create these by themselves. */
const isGenerated = ({ name, image }: Volume): boolean => name.includes('@') || image !== undefined;

const ofStack: Place = {
  noun: 'volume',
  path: 'stacks/*/volumes/*',
  nameOf: async (volume, stack) =>
    isOwnPart(stack, 'volume', volume.name) && !isGenerated(volume) ? volume.name : undefined,
  volumeOf: async ([, volume = '']) => volume,
};

const ofSource: Place = {
  ...ofStack,
  path: 'stacks/*/source/volumes/*',
  nameOf: async (volume, stack, mesh) =>
    isOwnPart(stack, 'volume', volume.name) || isGenerated(volume) || (await databaseOf(volume, mesh))
      ? undefined
      : volume.name,
};

/** A source may no longer have a volume that it has created, so a new mesh would not get it. */
const isLeftOver = (place: Place, { users }: Volume): boolean => place === ofSource && users.length === 0;

/** An upgrade or an import gives a database another volume. */
const ofDatabase: Place = {
  noun: 'volume of database',
  path: 'stacks/*/databases/*/volume',
  async nameOf(volume, _, mesh) {
    const database = await databaseOf(volume, mesh);
    if (database?.volume !== volume.name) return undefined;
    // A database that is not deployed is left out as a whole.
    return (await runningVersionOf(database.stack, database.name, mesh)) && database.name;
  },
  volumeOf: async ([stack = '', database = ''], { api }) =>
    (await api.call('getDatabase', { params: { stack, database } })).volume,
};

const SETTING_RESETS = {
  standbyIntervalMs: 0,
  autoFailover: false,
  failoverDelayMs: failoverDelaysMs.default,
  multiWriter: false,
  failover: false,
  backupMode: 'pause',
  backupCommand: [],
};
const SETTING_NAMES = Object.keys(VolumeChange.properties);

const paramsOf = async (place: Place, names: Names, mesh: Mesh) => ({
  stack: names[0] ?? '',
  volume: await place.volumeOf(names, mesh),
});

function failoverNotes({ change, values, before }: Update<Type.Static<typeof VolumeChange>>): string[] {
  const delayMs = values.failoverDelayMs ?? before?.failoverDelayMs ?? failoverDelaysMs.default;
  return change.autoFailover ? [formatMessage(msg('standbys.auto-terms', { delay: writeDuration(delayMs) }))] : [];
}

/** Returns the `only` of a volume's settings. A Compose file can set a standby, so a volume of a source keeps one that is omitted. */
function exportedFieldsOf(place: Place, volume: Volume): string[] | undefined {
  if (isLeftOver(place, volume)) return [];
  return place === ofSource ? SETTING_NAMES : undefined;
}

/** Returns the defaults of the settings that no Compose file has. The API can replace `backup`, but not remove it. */
function defaultsOf({ backup }: Volume): Values {
  const { multiWriter, failover, backupMode, backupCommand } = SETTING_RESETS;
  return { multiWriter, failover, backupMode, backupCommand, ...(backup === false && { backup: true }) };
}

const settingsIn = (place: Place): Kind =>
  defineKind({
    noun: place.noun,
    path: place.path,
    schema: VolumeChange,
    resets: SETTING_RESETS,
    isImplicit: true,
    needs: 'volume.update',
    routes: ['updateVolume'],
    read: (mesh) =>
      mesh.fromItems(mesh.list('listVolumes'), async (volume, stack) => {
        const name = await place.nameOf(volume, stack, mesh);
        const only = exportedFieldsOf(place, volume);
        const defaults = isLeftOver(place, volume) ? undefined : defaultsOf(volume);
        return name === undefined ? undefined : { names: [stack.name, name], values: volume, only, defaults };
      }),
    review: async (update) => ({ notes: failoverNotes(update) }),
    put: async ({ names, change }, mesh) =>
      mesh.api.call('updateVolume', { params: await paramsOf(place, names, mesh), body: change }),
  });

async function volumeOmissions(volume: Volume, of: Stack, mesh: Mesh): Promise<string[]> {
  const database = await databaseOf(volume, mesh);
  if (database?.status === 'removed') return [`all of it, because it has the old data of database ${database.name}`];
  const { backup, backupMode, backupCommand, standbyIntervalMs } = volume;
  const hasSettings = (backup ?? backupMode ?? backupCommand) !== undefined || standbyIntervalMs;
  if (hasSettings && isLeftOver(ofSource, volume) && (await ofSource.nameOf(volume, of, mesh)))
    return ['its settings, because a source has created it and no app uses it'];
  return isGenerated(volume) && hasSettings ? ['its settings, because a replica or an image has created it'] : [];
}

const volumeSchema = Type.Omit(VolumeRequest, ['name', 'host', 'adopt']);

const volumes = defineKind({
  noun: ofStack.noun,
  path: ofStack.path,
  name: VolumeRequest.properties.name,
  schema: volumeSchema,
  resets: SETTING_RESETS,
  texts: { 'plugin.options.*': { level: 'secret', form: 'line' } },
  needs: 'volume.create',
  routes: ['createVolume', 'deleteVolume'],
  read: (mesh) =>
    mesh.fromItems(mesh.list('listVolumes'), async (volume, stack): Promise<Live<Type.Static<typeof volumeSchema>>> => {
      const omissions = await volumeOmissions(volume, stack, mesh);
      return {
        names: [stack.name, volume.name],
        values: volume,
        ...((await ofStack.nameOf(volume, stack, mesh)) ? { defaults: defaultsOf(volume) } : { only: [] }),
        usedBy: volume.users.map(({ app }) => app),
        omissions: volume.plugin?.hasOptions
          ? [...omissions, 'the options of its plugin, which cannot be read']
          : omissions,
      };
    }),
  async review(update) {
    const { before, values, change } = update;
    // The options of a plugin can be neither read nor changed.
    const isSamePlugin = before !== undefined && before.plugin?.driver === values.plugin?.driver;
    refuseChange(update, isSamePlugin ? ['nfs'] : ['nfs', 'plugin'], 'give the volume a new name');
    const notes = change.plugin?.options ? ['it keeps the options that its plugin has'] : [];
    return isSamePlugin
      ? { changed: Object.keys(change).filter((name) => name !== 'plugin'), notes }
      : { notes: failoverNotes(update) };
  },
  put({ names: [stack = '', volume = ''], change: { plugin, ...change }, before }, { api }) {
    if (before) return api.call('updateVolume', { params: { stack, volume }, body: change });
    return api.call('createVolume', { params: { stack }, body: { name: volume, plugin, ...change } });
  },
  dataOf: async () => 'its data',
  remove: ({ names: [stack = '', volume = ''] }, { api }) => api.call('deleteVolume', { params: { stack, volume } }),
});

/** The volumes that apps need, and the settings of those that something else creates. */
export const volumeKinds: Readonly<Record<'beforeApps' | 'afterApps', readonly Kind[]>> = {
  beforeApps: [volumes],
  afterApps: [settingsIn(ofSource), settingsIn(ofDatabase)],
};
