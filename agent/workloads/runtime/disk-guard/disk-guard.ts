import type { ContainerId } from '../../../../protocol/ids.ts';
import { type Message, msg } from '../../../../protocol/messages/message.ts';
import { formatBytes } from '../../../../protocol/units.ts';
import { extraName, extrasOf, PAUSE } from '../../../../protocol/workloads/extra-containers.ts';
import type { Controller, Controllers, Result } from '../../../foundation/lib/controllers/controller.ts';
import { type ContainerIdentity, engineIdOf, type ManagedContainer, type Reason } from '../core/container.ts';
import {
  addScan,
  CHECK_MAX_MS,
  checkDelayMs,
  type DiskLevel,
  type DiskScan,
  type DiskUnit,
  diskUnits,
  findFillers,
  findOverQuota,
  isCritical,
  isLow,
  isScanDue,
} from '../core/disk-pressure.ts';
import type { HostAgentOptions } from '../options.ts';
import { BarredVersions } from './barred-versions.ts';
import type { DiskMeter, DiskUse } from './disk-meter.ts';

const RETRY_MS = 10_000;
const WARN_EVERY_MS = 60 * 60_000;
const PLACES = {
  layer: 'runtime.disk-layer',
  logs: 'runtime.disk-logs',
  scratch: 'runtime.disk-scratch',
  deleted: 'runtime.disk-deleted',
  copy: 'runtime.disk-copy',
} as const;

interface DiskGuardDeps
  extends Pick<
    HostAgentOptions,
    | 'engine'
    | 'clock'
    | 'log'
    | 'store'
    | 'identity'
    | 'mountFiles'
    | 'onEvent'
    | 'teamOf'
    | 'volumeQuotaBytesOf'
    | 'diskShortage'
  > {
  readonly controllers: Controllers;
  readonly meter: DiskMeter;
  /** Returns Docker's data directory, or undefined while Docker is down. */
  readonly dataRoot: () => string | undefined;
  readonly containers: () => readonly ManagedContainer[];
  readonly discard: (id: ContainerId, reason: Reason) => void;
}

type Level = DiskLevel & { readonly key: string; readonly device: number; readonly path: string };

interface Replica {
  readonly identity: ContainerIdentity;
  readonly uses: readonly DiskUse[] | undefined;
}

/** Watches the free space of the host's disks, and removes the replicas that are about to use it up. */
export class DiskGuard {
  readonly barred: BarredVersions;
  readonly #deps: DiskGuardDeps;
  readonly #volumeQuotas: Controller;
  readonly #history = new Map<string, { readonly lastFree: number; readonly scans: readonly DiskScan[] }>();
  /** The size of each writable file's copy when the disks last had room. */
  #copyBytes: ReadonlyMap<string | undefined, number> | undefined;
  #isSaved = true;
  /** The low disk whose named volumes are being measured. */
  #lowDisk: { readonly level: Level; readonly replicas: readonly Replica[] } | undefined;
  #warnAtMs = 0;

  constructor(deps: DiskGuardDeps) {
    this.#deps = deps;
    this.barred = new BarredVersions(deps.store, deps.clock);
    deps.controllers.define({
      name: 'disk-guard',
      debounceMs: CHECK_MAX_MS,
      retry: { firstMs: RETRY_MS, maxMs: RETRY_MS },
      reconcile: (_key, signal) => this.#check(signal),
    });
    // Large volumes take minutes to measure, and the other checks cannot wait for that.
    this.#volumeQuotas = deps.controllers.define({
      name: 'volume-quotas',
      reconcile: (_key, signal) => this.#enforceVolumeQuotas(signal),
    });
  }

  async #check(signal: AbortSignal): Promise<Result> {
    const levels = await this.#levels();
    if (levels.some((level) => isScanDue(level, this.#history.get(level.key)?.lastFree)))
      await this.#scan(levels, signal);
    if (!this.#isSaved && !levels.some(isCritical))
      this.#isSaved = await this.barred.save().then(
        () => true,
        () => false,
      );
    return { requeueAfterMs: Math.min(CHECK_MAX_MS, ...levels.map(checkDelayMs)) };
  }

  async #levels(): Promise<Level[]> {
    const root = this.#deps.dataRoot();
    const disks = root === undefined ? [] : await this.#deps.meter.disks(root);
    this.#deps.diskShortage?.update(disks);
    return disks.flatMap(({ device, path, total, free }) =>
      diskUnits.flatMap((unit) =>
        total[unit] === 0 ? [] : { key: `${device} ${unit}`, device, path, unit, total: total[unit], free: free[unit] },
      ),
    );
  }

  async #scan(levels: readonly Level[], signal: AbortSignal): Promise<void> {
    const replicas = await this.#measure(signal);
    const after = await this.#levels();
    for (const level of levels) {
      const { key, free } = level;
      const { scans = [], lastFree = 0 } = this.#history.get(key) ?? {};
      const held = new Map([...replicas].map(([id, { uses }]) => [id, uses && amountOf(uses, level)]));
      const now = after.find((each) => each.key === key) ?? level;
      // The scan may include what was written while it ran.
      const scan = { atMs: this.#deps.clock.monotonicMs(), free: Math.min(free, now.free), held };
      const { fillers, kept } = findFillers(now, scans, scan, (id) => replicas.get(id)?.identity.stack);
      this.#history.set(key, { lastFree: free, scans: addScan(kept, scan, level) });
      await Promise.all(fillers.flatMap((id) => replicas.get(id) ?? []).map((each) => this.#remove(each, now, signal)));
      if (!isLow(now)) continue;
      this.#warn(now);
      if (fillers.length > 0 || level.unit !== 'bytes' || free >= lastFree) continue;
      this.#lowDisk ??= { level: now, replicas: [...replicas.values()] };
      this.#volumeQuotas.wake();
    }
    if (after.some(isLow)) return;
    // A disk that gets low again is a new incident.
    this.#warnAtMs = Math.min(this.#warnAtMs, this.#deps.clock.monotonicMs() + RETRY_MS);
    const uses = [...replicas.values()].flatMap((replica) => replica.uses ?? []);
    this.#copyBytes = new Map(uses.map(({ copy, bytes }) => [copy, bytes]));
  }

  async #measure(signal: AbortSignal): Promise<ReadonlyMap<ContainerId, Replica>> {
    const { containers, meter } = this.#deps;
    const identities = containers().flatMap(({ identity, lifecycle }) => (engineIdOf(lifecycle) ? identity : []));
    const measured = await meter.measure(identities.flatMap(dockerNamesOf), signal);
    return new Map(
      identities.map((identity) => {
        const parts = dockerNamesOf(identity).map((name) => measured.get(name));
        const uses = parts.every((part) => part !== undefined) ? parts.flat() : undefined;
        return [identity.containerId, { identity, uses }];
      }),
    );
  }

  async #remove({ identity, uses = [] }: Replica, level: Level, signal: AbortSignal): Promise<void> {
    const [largest] = uses.toSorted((a, b) => amountOf([b], level) - amountOf([a], level));
    if (largest === undefined) return;
    const copy = isCritical(level) && this.#isAllNew(largest) ? largest.copy : undefined;
    const detail = msg('runtime.filled-disk', {
      host: this.#deps.identity.hostName,
      used: describe(amountOf(uses, level), level.unit),
      free: describe(level.free, level.unit),
      place: msg(copy === undefined ? PLACES[largest.kind] : 'runtime.disk-copy-reset'),
    });
    await this.#kill(identity, level, detail, signal);
    if (copy !== undefined) await this.#deps.mountFiles.removeCopy(copy);
  }

  /** For each team that has more than its quota on a disk, removes the replicas with its largest volumes. The volumes are kept. */
  async #enforceVolumeQuotas(signal: AbortSignal): Promise<void> {
    if (this.#lowDisk === undefined) return;
    const { level, replicas } = this.#lowDisk;
    const { meter, teamOf, volumeQuotaBytesOf } = this.#deps;
    try {
      for (const [team, own] of Map.groupBy(replicas, ({ identity }) => teamOf?.(identity.stack))) {
        const quotaBytes = team === undefined ? undefined : volumeQuotaBytesOf?.(team);
        if (team === undefined || quotaBytes === undefined) continue;
        const volumes = new Map<ContainerIdentity, ReadonlyMap<string, number>>();
        for (const { identity } of own)
          volumes.set(identity, await meter.measureVolumes(dockerNamesOf(identity), level.device, signal));
        const detail = msg('runtime.over-volume-quota', {
          host: this.#deps.identity.hostName,
          team,
          quota: formatBytes(quotaBytes),
        });
        await Promise.all(
          findOverQuota(volumes, quotaBytes).map((identity) => this.#kill(identity, level, detail, signal)),
        );
      }
    } finally {
      this.#lowDisk = undefined;
    }
  }

  async #kill(identity: ContainerIdentity, level: Level, detail: Message, signal: AbortSignal): Promise<void> {
    const { engine, discard, log } = this.#deps;
    log.warn({ container: identity.name, path: level.path }, 'removing a container that fills the disk');
    this.barred.add(identity);
    this.#isSaved = false;
    discard(identity.containerId, { code: 'disk-full', detail });
    // It would keep writing during its grace period. Docker refuses this for containers that have already exited.
    await Promise.allSettled(dockerNamesOf(identity).map((name) => engine.kill(name, 'SIGKILL', signal)));
  }

  /** A copy that has grown gradually may be a database, and is never deleted. */
  #isAllNew({ copy, bytes }: DiskUse): boolean {
    return this.#copyBytes !== undefined && (this.#copyBytes.get(copy) ?? 0) < bytes / 100;
  }

  #warn({ path, free, unit }: Level): void {
    const { clock, identity, onEvent } = this.#deps;
    if (clock.monotonicMs() < this.#warnAtMs) return;
    this.#warnAtMs = clock.monotonicMs() + WARN_EVERY_MS;
    const message = msg('runtime.disk-low', { host: identity.hostName, path, free: describe(free, unit) });
    onEvent?.({ kind: 'host.disk-low', message });
  }
}

function dockerNamesOf({ name, spec }: ContainerIdentity): string[] {
  const extras = extrasOf(spec).map((extra) => extra.name);
  return extras.length === 0 ? [name] : [name, ...[...extras, PAUSE].map((extra) => extraName(name, extra))];
}

const amountOf = (uses: readonly DiskUse[], { device, unit }: Level): number =>
  uses.reduce((sum, use) => sum + (use.device === device ? use[unit] : 0), 0);

const describe = (amount: number, unit: DiskUnit): Message | string =>
  unit === 'bytes' ? formatBytes(amount) : msg('runtime.inodes', { count: amount });
