import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Command } from '../../../../protocol/schemas/commands.ts';
import type { Host } from '../../../../protocol/schemas/foundation/host.ts';
import type { PluginRequest, StoredPlugin } from '../../../../protocol/schemas/storage/volume-plugin.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { canonicalJson } from '../../../foundation/lib/core/canonical-json.ts';
import { currentCopy, readVolume } from '../../../storage/volumes/core/copies.ts';
import { networkRecords } from '../../../traffic/network/records.ts';
import { readStack } from '../../../workloads/apps/core/stacks.ts';
import { liveSecret } from '../../../workloads/secrets/core/usage.ts';
import { secretVersionRecords } from '../../../workloads/secrets/records.ts';
import type { PinnedDocument } from './change-set.ts';
import type { Draft, Origin } from './draft.ts';
import type { DraftedApp } from './plan-apps.ts';
import { sharedVolumesOf } from './plan-hosts.ts';

/** Encrypts and decrypts the base64 values of the stack's secrets. */
export interface SecretCodec {
  encrypt(name: string, valueBase64: string): string;
  decrypt(name: string, encrypted: string): string;
}

export type PluginEncryptor = (volume: string, plugin: PluginRequest) => StoredPlugin;

const applied = (draft: Draft, command: Command, origin?: Origin): Command[] =>
  draft.apply(command, origin) ? [command] : [];

/** Creates the stack, the networks and the NFS and plugin volumes that are missing, and checks that the others are as the file says. */
export function draftObjects(
  draft: Draft,
  stack: string,
  { networks = [], volumes = [] }: PinnedDocument,
  encryptPlugin: PluginEncryptor,
): Command[] {
  // The command that starts the deploy creates the stack, so only the draft needs this one.
  if (readStack(draft.view, stack) === undefined) draft.apply({ kind: 'stack.put', stack });
  const commands: Command[] = [];
  for (const { name, external, at, ...options } of networks) {
    const old = draft.view.get(networkRecords.key(name));
    const settingsOf = ({ internal = false, macvlan }: typeof options) => canonicalJson([internal, macvlan ?? null]);
    if (old === undefined && external) draft.report('error', msg('stacks.no-network', { name }), at);
    if (old === undefined)
      commands.push(...applied(draft, { kind: 'network.create', network: name, ...options }, { at }));
    else if (!external && settingsOf(old) !== settingsOf(options))
      draft.report('error', msg('stacks.differs', { name }), at);
  }
  for (const { name, external, nfs, plugin: given, at } of volumes) {
    const plugin = given && encryptPlugin(name, given);
    const old = readVolume(draft.view, stack, name);
    if (old === undefined && external)
      draft.report('error', msg('stacks.no-volume', { volume: `${stack}/${name}` }), at);
    else if (old === undefined && (nfs || plugin))
      commands.push(
        ...applied(
          draft,
          { kind: 'volume.create', stack, volume: name, ...(nfs && { nfs }), ...(plugin && { plugin }) },
          { at },
        ),
      );
    else if (old && !external && old.plugin?.dockerName !== plugin?.dockerName)
      draft.report('error', msg('volumes.plugin-differs', { volume: `${stack}/${name}` }), at);
    else if (old && !external && canonicalJson(old.nfs ?? null) !== canonicalJson(nfs ?? null))
      draft.report('error', msg('stacks.differs', { name }), at);
  }
  return commands;
}

/** Returns the encrypted value of a secret. */
export const currentSecret = (view: CatalogView, stack: string, secret: string): string | undefined =>
  liveSecret(view, stack, secret) && view.list(secretVersionRecords.prefix(stack, secret)).at(-1)?.value.encrypted;

/** Sets the secrets whose values are new. Returns those commands, and the ones that set the old values again. */
export function draftSecrets(draft: Draft, stack: string, { secrets = [] }: PinnedDocument, codec: SecretCodec) {
  const commands: Command[] = [];
  const undo: Command[] = [];
  for (const { name: secret, valueBase64, at } of secrets) {
    const old = currentSecret(draft.view, stack, secret);
    if (valueBase64 === undefined || (old !== undefined && codec.decrypt(secret, old) === valueBase64)) continue;
    commands.push(
      ...applied(draft, { kind: 'secret.set', stack, secret, encrypted: codec.encrypt(secret, valueBase64) }, { at }),
    );
    if (old !== undefined) undo.push({ kind: 'secret.set', stack, secret, encrypted: old });
  }
  return { commands, undo };
}

/** Puts new volumes on the hosts of their apps, if they are seeded or shared. Also lists the seeds that are still needed. */
export function draftVolumes(
  draft: Draft,
  stack: string,
  { volumes = [] }: PinnedDocument,
  apps: readonly DraftedApp[],
  hosts: ReadonlyMap<string, Host>,
) {
  const commands: Command[] = [];
  const seeds: string[] = [];
  const mounts = apps.flatMap((drafted) =>
    [...new Set(sharedVolumesOf(draft, drafted))].map((name) => ({ ...drafted, name })),
  );
  const byVolume = Map.groupBy(mounts, ({ name }) => name);
  for (const { name, seed, at } of volumes)
    if (seed && !byVolume.has(name)) draft.report('error', msg('stacks.seed-not-shared', { name }), at);
  for (const [volume, users] of byVolume) {
    const { seed, source, at } = volumes.find(({ name }) => name === volume) ?? {};
    const names = users.map(({ app }) => app.name);
    const host = hosts.get(names[0] ?? '');
    if (host === undefined) continue;
    if (names.length > 1) draft.report('note', msg('stacks.together', { names, host: host.name, volume }), at);
    if (currentCopy(draft.view, stack, volume) !== undefined) continue;
    if (seed?.id !== undefined) {
      const tracked = source?.listing && { digest: source.listing.digest };
      commands.push(
        ...applied(
          draft,
          { kind: 'seed.copy', stack, volume, seed: seed.id, mode: 'create', toHostId: host.id, ...tracked },
          { at },
        ),
      );
    } else if (seed) seeds.push(volume);
    else if (
      readVolume(draft.view, stack, volume) === undefined &&
      (names.length > 1 || users.some(({ deployment }) => deployment.replicas > 1))
    )
      commands.push(...applied(draft, { kind: 'volume.create', stack, volume, plannedHostId: host.id }, { at }));
  }
  return { commands: [...commands, ...volumes.flatMap((volume) => draftStandby(draft, stack, volume))], seeds };
}

/** Applies the standby settings that a file states. One that it omits keeps its value, so a redeploy never drops a standby. */
function draftStandby(
  draft: Draft,
  stack: string,
  declared: NonNullable<PinnedDocument['volumes']>[number],
): Command[] {
  const { name: volume, standbyIntervalMs, autoFailover, failoverDelayMs, at } = declared;
  const old = readVolume(draft.view, stack, volume);
  const now = { standbyIntervalMs: 0, autoFailover: false, ...old };
  // They depend on each other, and in a restore the volume has neither yet.
  const settings = withoutUndefined({ standbyIntervalMs, autoFailover, failoverDelayMs });
  if (canonicalJson({ ...now, ...settings }) === canonicalJson(now)) return [];
  return applied(draft, { kind: old ? 'volume.update' : 'volume.create', stack, volume, ...settings }, { at });
}
