import { limits } from '../../../../protocol/limits.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { PluginState, VolumePlugin } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import type { StackId } from '../../../foundation/catalog/core/stack-id.ts';
import { type CatalogView, refuse, refuseField, type Verdict } from '../../../foundation/catalog/core/verdict.ts';
import { pluginSettingsRecord, volumeRecords } from '../records.ts';

export const allowedPlugins = (view: CatalogView): readonly string[] =>
  view.get(pluginSettingsRecord.key())?.drivers ?? [];

/** Binds the encrypted options to their volume, so that they cannot be copied to another one. */
export const optionsPurposeOf = (stackId: StackId, name: string): string => `volume ${stackId}/${name}`;

const isLocal = (driver: string): boolean => /^local(:|$)/i.test(driver);

/** Returns why no volume may use a driver. */
export function whyNotAllowed(view: CatalogView, driver: string): Message | undefined {
  if (isLocal(driver)) return msg('volumes.plugin-is-local', { driver });
  return allowedPlugins(view).includes(driver) ? undefined : msg('volumes.plugin-not-allowed', { driver });
}

function stored(drivers: readonly string[]): Verdict {
  const key = pluginSettingsRecord.key();
  return { ok: true, writes: [{ key, value: { drivers: drivers.toSorted() } }], body: {}, primaryKey: key };
}

export function allowPlugin({ driver }: CommandOf<'volume-plugin.allow'>, view: CatalogView): Verdict {
  if (isLocal(driver)) return refuseField('invalid-request', '/driver', msg('volumes.plugin-is-local', { driver }));
  const drivers = [...new Set([...allowedPlugins(view), driver])];
  if (drivers.length > limits.volumePlugins)
    return refuse('conflict', msg('volumes.plugin-too-many', { max: limits.volumePlugins }));
  return stored(drivers);
}

export function disallowPlugin({ driver }: CommandOf<'volume-plugin.disallow'>, view: CatalogView): Verdict {
  const drivers = allowedPlugins(view);
  if (!drivers.includes(driver)) return refuse('not-found', msg('volumes.plugin-unknown', { driver }));
  const names = view
    .list(volumeRecords.prefix())
    .flatMap(({ value: { stack, name, plugin } }) => (plugin?.driver === driver ? `${stack}/${name}` : []));
  if (names.length > 0)
    return refuse(
      'conflict',
      msg('volumes.plugin-in-use', { driver, count: names.length, volumes: names.slice(0, 5) }),
    );
  return stored(drivers.filter((each) => each !== driver));
}

/** Says that a plugin does not work on a host. */
export const pluginFailure = (state: Exclude<PluginState, 'ready'>, driver: string, host: string): Message =>
  msg(state === 'missing' ? 'volumes.plugin-missing' : 'volumes.plugin-unresponsive', { driver, host });

/** Returns why a volume cannot be used: its plugin fails on a host that has one of its containers, or works nowhere. */
export function problemOfPlugin({ driver, hosts }: VolumePlugin, usedOn: readonly string[]): Message | undefined {
  for (const { hostId, hostName, state } of hosts)
    if (state !== 'ready' && usedOn.includes(hostId)) return pluginFailure(state, driver, hostName);
  return hosts.some(({ state }) => state === 'ready') ? undefined : msg('volumes.plugin-nowhere', { driver });
}

const wordsOf = (text: string): string[] => text.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
/** Shorter words of an option count only as whole words, or they would match most of a text. */
const PART_LENGTH_MIN = 4;

/**
 * Removes the values of driver options from a plugin's error. Plugins quote, escape and split them, so this hides everything between
 * two spaces that shares a word with a value.
 */
export function maskOptions(text: string, values: readonly string[]): string {
  const secrets = [...new Set(values.flatMap(wordsOf))];
  const contains = (whole: string, part: string) =>
    part.length < PART_LENGTH_MIN ? whole === part : whole.includes(part);
  const isSecret = (word: string) => secrets.some((secret) => contains(word, secret) || contains(secret, word));
  const symbols = values
    .filter((value) => wordsOf(value).length === 0)
    .flatMap((value) => value.match(/\S{2,}/g) ?? []);
  return text.replace(/\S+/g, (part) =>
    wordsOf(part).some(isSecret) || symbols.some((each) => part.includes(each)) ? '***' : part,
  );
}
