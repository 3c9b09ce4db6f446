import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { standbyIntervalsMs } from '../../../../protocol/schemas/storage/standby-settings.ts';
import type { StandbyCopy, VolumeCopy, VolumeRecord } from '../../../../protocol/schemas/storage/volume.ts';
import { failoverDelaysMs } from '../../../../protocol/storage/standby-age.ts';
import { isRemote } from '../../../../protocol/storage/volume-mounts.ts';
import { type CatalogView, type Refused, refuseField } from '../../../foundation/catalog/core/verdict.ts';
import { fullMembersOf } from '../../../foundation/hosts/core/worker-rules.ts';
import { copiesOf, currentCopy, originOf, readVolume, runningMoveOf } from './copies.ts';
import { baseName, usesOfAll } from './mounts.ts';

/** With fewer members, the loss of one leaves no majority. */
const AUTO_FAILOVER_MEMBERS = 3;

type Settings = Pick<VolumeRecord, 'standbyIntervalMs' | 'autoFailover' | 'failoverDelayMs'>;
type Subject = Pick<VolumeRecord, 'stack' | 'name' | 'nfs' | 'plugin'> & Settings;
type Standby = StandbyCopy['standby'];
export type FinishedStandby = StandbyCopy & { readonly standby: Required<Standby> };

/** Returns the standby settings of a volume. `data@1` has those of `data` unless it has its own. */
export function standbyPolicyOf(view: CatalogView, volume: Subject) {
  const base =
    baseName(volume.name) === volume.name ? undefined : readVolume(view, volume.stack, baseName(volume.name));
  return {
    standbyIntervalMs: volume.standbyIntervalMs ?? base?.standbyIntervalMs ?? 0,
    autoFailover: volume.autoFailover ?? base?.autoFailover ?? false,
    failoverDelayMs: volume.failoverDelayMs ?? base?.failoverDelayMs,
  };
}

export const canFailOverAutomatically = (view: CatalogView): boolean =>
  fullMembersOf(view).length >= AUTO_FAILOVER_MEMBERS;

/** Checks the standby settings that a command changes. `volume` already has them. */
export function refuseStandby(view: CatalogView, volume: Subject, change: Settings): Refused | undefined {
  const invalid = (field: keyof Settings, detail: Message) => refuseField('invalid-request', `/${field}`, detail);
  if (change.standbyIntervalMs) {
    if (change.standbyIntervalMs < standbyIntervalsMs.min)
      return invalid(
        'standbyIntervalMs',
        msg('standbys.interval-too-short', { seconds: standbyIntervalsMs.min / 1_000 }),
      );
    if (isRemote(volume) || usesOfAll(view, volume.stack, [volume.name]).some(({ app }) => app.mode === 'global'))
      return invalid('standbyIntervalMs', msg('standbys.not-local'));
  }
  const { failoverDelayMs = failoverDelaysMs.default } = change;
  if (failoverDelayMs < failoverDelaysMs.min || failoverDelayMs > failoverDelaysMs.max)
    return invalid('failoverDelayMs', msg('standbys.delay-out-of-range'));
  if (change.autoFailover !== true) return undefined;
  if (standbyPolicyOf(view, volume).standbyIntervalMs === 0)
    return invalid('autoFailover', msg('standbys.auto-needs-standby'));
  return canFailOverAutomatically(view) ? undefined : invalid('autoFailover', msg('standbys.auto-needs-members'));
}

/** Checks whether a copy is one of the two that receive updates. */
export const isStandby = (copy: VolumeCopy): copy is StandbyCopy => copy.state === 'standby';

export const isFinishedStandby = (copy: VolumeCopy): copy is FinishedStandby =>
  isStandby(copy) && copy.standby.finished !== undefined;

/** Lists the finished standbys of a volume, newest first. There are several only while the standby changes its host. */
export const finishedStandbys = (view: CatalogView, stack: string, name: string): FinishedStandby[] =>
  copiesOf(view, stack, name)
    .filter(isFinishedStandby)
    .sort((a, b) => b.standby.sequence - a.standby.sequence);

/** Checks whether a restore, an import or a reset has replaced the data from which a standby was taken. */
export function isSuperseded(view: CatalogView, { stack, volume, originId }: FinishedStandby): boolean {
  const current = currentCopy(view, stack, volume);
  return current !== undefined && originOf(current) !== originId;
}

/** Lists the standbys to which a volume can fail over, newest first. */
export const usableStandbys = (view: CatalogView, stack: string, name: string): FinishedStandby[] =>
  finishedStandbys(view, stack, name).filter((copy) => !isSuperseded(view, copy));

/** Returns the space that a volume's standby takes. Its two copies count from the moment that it is turned on. */
export function standbyBytes(view: CatalogView, stack: string, name: string, sizeBytes: number): number {
  const volume = readVolume(view, stack, name);
  const copies = copiesOf(view, stack, name);
  const isOn = copies.some(isStandby) || (volume !== undefined && standbyPolicyOf(view, volume).standbyIntervalMs > 0);
  return isOn ? 2 * sizeBytes : 0;
}

/** Checks whether a container of the volume's stack mounts a copy that a failover has replaced. */
export function isOnReplacedCopy(
  view: CatalogView,
  { stack, volume, hostId }: VolumeCopy,
  container: { readonly hostId: string; readonly app: string; readonly cluster: string; readonly replica: number },
): boolean {
  if (container.hostId !== hostId || (currentCopy(view, stack, volume)?.hostId ?? hostId) === hostId) return false;
  // A move back to this host creates its containers before it switches.
  if (runningMoveOf(view, stack, volume)?.input.toHostId === hostId) return false;
  return usesOfAll(view, stack, [volume]).some(
    ({ app, cluster, numbers }) =>
      app.name === container.app && cluster === container.cluster && numbers.includes(container.replica),
  );
}
