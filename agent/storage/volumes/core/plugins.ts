import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { PluginHost, PluginState } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import type { StackId } from '../../../foundation/catalog/core/stack-id.ts';
import type { Refused } from '../../../foundation/catalog/core/verdict.ts';
import { type CatalogView, refuse, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { pluginRecords, volumeRecords } from '../records.ts';

export const allowedPlugins = (view: CatalogView): readonly string[] =>
  view.listReadable(pluginRecords.prefix()).map(({ value }) => value.name);

/** Binds the encrypted options to their volume, so that they cannot be copied to another one. */
export const optionsPurposeOf = (stackId: StackId, name: string): string => `volume ${stackId}/${name}`;

const isLocal = (driver: string): boolean => /^local(:|$)/i.test(driver);

/** Returns why no volume may use a driver. */
export function whyNotAllowed(view: CatalogView, driver: string): Message | undefined {
  if (isLocal(driver)) return msg('volumes.plugin-is-local', { driver });
  return allowedPlugins(view).includes(driver) ? undefined : msg('volumes.plugin-not-allowed', { driver });
}

/** Refuses to allow Docker's built-in driver. */
export const refuseLocal = (driver: string): Refused | undefined =>
  isLocal(driver) ? refuseField('invalid-request', '/name', msg('volumes.plugin-is-local', { driver })) : undefined;

/** Refuses to remove a plugin that a volume uses. */
export function refuseUsed(view: CatalogView, driver: string): Refused | undefined {
  const names = view
    .list(volumeRecords.prefix())
    .flatMap(({ value: { stack, name, plugin } }) => (plugin?.driver === driver ? `${stack}/${name}` : []));
  if (names.length === 0) return undefined;
  return refuse('conflict', msg('volumes.plugin-in-use', { driver, count: names.length, volumes: names.slice(0, 5) }));
}

/** Says that a plugin does not work on a host. */
export const pluginFailure = (state: Exclude<PluginState, 'ready'>, driver: string, host: string): Message =>
  msg(state === 'missing' ? 'volumes.plugin-missing' : 'volumes.plugin-unresponsive', { driver, host });

/** Returns why a volume cannot be used: its plugin fails on a host that has one of its containers, or works nowhere. */
export function problemOfPlugin(
  driver: string,
  hosts: readonly PluginHost[],
  usedOn: readonly string[],
): Message | undefined {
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
