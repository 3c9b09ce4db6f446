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
import { sharedVolumesOf } from './replica-groups.ts';

/** Encrypts and decrypts the base64 values of the stack's secrets. */
export interface SecretCodec {
  encrypt(name: string, valueBase64: string): string;
  decrypt(name: string, encrypted: string): string;
}

export type PluginEncryptor = (volume: string, plugin: PluginRequest) => StoredPlugin;

type Network = NonNullable<PinnedDocument['networks']>[number];
type Volume = NonNullable<PinnedDocument['volumes']>[number];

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
  return [
    ...networks.flatMap((network) => draftNetwork(draft, network)),
    ...volumes.flatMap((volume) => draftRemoteVolume(draft, stack, volume, encryptPlugin)),
  ];
}

/** A missing external network is an error. It is still added to the draft, so that its apps do not report it again. */
function draftNetwork(draft: Draft, { name, external, at, ...options }: Network): Command[] {
  const old = draft.view.get(networkRecords.key(name));
  if (old === undefined) {
    if (external) draft.report('error', msg('stacks.no-network', { name }), at);
    return applied(draft, { kind: 'network.create', network: name, ...options }, { at });
  }
  const settingsOf = ({ internal = false, macvlan }: typeof options) => canonicalJson([internal, macvlan ?? null]);
  if (!external && settingsOf(old) !== settingsOf(options)) draft.report('error', msg('stacks.differs', { name }), at);
  return [];
}

/** Creates a missing NFS or plugin volume. A volume of any kind must exist if it is external, and cannot change its storage otherwise. */
function draftRemoteVolume(draft: Draft, stack: string, declared: Volume, encryptPlugin: PluginEncryptor): Command[] {
  const { name, external, nfs, at } = declared;
  const plugin = declared.plugin && encryptPlugin(name, declared.plugin);
  const old = readVolume(draft.view, stack, name);
  if (external) {
    if (old === undefined) draft.report('error', msg('stacks.no-volume', { volume: `${stack}/${name}` }), at);
    return [];
  }
  if (old === undefined) {
    const storage = { ...(nfs && { nfs }), ...(plugin && { plugin }) };
    return nfs || plugin ? applied(draft, { kind: 'volume.create', stack, volume: name, ...storage }, { at }) : [];
  }
  if (old.plugin?.dockerName !== plugin?.dockerName)
    draft.report('error', msg('volumes.plugin-differs', { volume: `${stack}/${name}` }), at);
  else if (canonicalJson(old.nfs ?? null) !== canonicalJson(nfs ?? null))
    draft.report('error', msg('stacks.differs', { name }), at);
  return [];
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
  hostCount: number,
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
    const declared: Volume = volumes.find(({ name }) => name === volume) ?? { name: volume };
    const { seed, at } = declared;
    const names = users.map(({ app }) => app.name);
    const host = hosts.get(names[0] ?? '');
    if (host === undefined) continue;
    if (names.length > 1) draft.report('note', msg('stacks.together', { names, host: host.name, volume }), at);
    if (currentCopy(draft.view, stack, volume) !== undefined) continue;
    if (names.length > 1 && hostCount > 1)
      draft.report('note', msg('stacks.host-estimate', { host: host.name, names }), at);
    if (seed && seed.id === undefined) seeds.push(volume);
    else commands.push(...draftNewVolume(draft, stack, declared, users, host));
  }
  return { commands: [...commands, ...volumes.flatMap((volume) => draftStandby(draft, stack, volume))], seeds };
}

/** Creates a volume on a host, if it has a seed or several containers. Otherwise its only container creates it, wherever that runs. */
function draftNewVolume(
  draft: Draft,
  stack: string,
  { name: volume, seed, source, at }: Volume,
  users: readonly DraftedApp[],
  host: Host,
): Command[] {
  if (seed?.id !== undefined) {
    const tracked = source?.listing && { digest: source.listing.digest };
    return applied(
      draft,
      { kind: 'seed.copy', stack, volume, seed: seed.id, mode: 'create', toHostId: host.id, ...tracked },
      { at },
    );
  }
  const isShared = users.length > 1 || users.some(({ deployment }) => deployment.replicas > 1);
  if (!isShared || readVolume(draft.view, stack, volume) !== undefined) return [];
  return applied(draft, { kind: 'volume.create', stack, volume, plannedHostId: host.id }, { at });
}

/** Applies the standby settings that a file states. One that it omits keeps its value, so a redeploy never drops a standby. */
function draftStandby(draft: Draft, stack: string, declared: Volume): Command[] {
  const { name: volume, standbyIntervalMs, autoFailover, failoverDelayMs, at } = declared;
  const old = readVolume(draft.view, stack, volume);
  const now = { standbyIntervalMs: 0, autoFailover: false, ...old };
  // They depend on each other, and in a restore the volume has neither yet.
  const settings = withoutUndefined({ standbyIntervalMs, autoFailover, failoverDelayMs });
  if (canonicalJson({ ...now, ...settings }) === canonicalJson(now)) return [];
  return applied(draft, { kind: old ? 'volume.update' : 'volume.create', stack, volume, ...settings }, { at });
}
