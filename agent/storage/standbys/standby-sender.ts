import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { fromDetail, type Message, msg } from '../../../protocol/messages/message.ts';
import { tenantOfStack } from '../../foundation/access/core/tenants.ts';
import { type Result, watch } from '../../foundation/lib/controllers/controller.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import { checkTarget, rankHosts } from '../volumes/choose-host.ts';
import { currentCopy } from '../volumes/core/copies.ts';
import { baseName } from '../volumes/core/mounts.ts';
import { mayHold } from '../volumes/core/worker-volumes.ts';
import { volumeRecords } from '../volumes/records.ts';
import type { StandbysContext } from './context.ts';
import { keyOf, type StandbySet, standbyOf } from './core/sets.ts';
import type { StandbyReceiver } from './standby-receiver.ts';
import { transferInstant } from './transfer-instant.ts';

const UPDATES_MAX = 8;
const RETRY_MS = 10_000;
/** The least time between the end of an update and the next one. */
const REST_MS = 2_000;
/** A standby stays on a host that is down or unfit for this long, because another host needs a full copy. */
const REPLACE_AFTER_MS = 60_000;
/** How long other hosts are preferred to one on which updates have failed. */
const AVOID_MS = 10 * 60_000;
/** If no host can take a standby, this many of them say why. */
const REASONS_MAX = 3;
const FAILED_ATTEMPTS_MAX = 3;

/** What this host remembers about the updates of one set. Times are monotonic. */
interface Progress {
  startedMs: number;
  notBeforeMs: number;
  failures: number;
  needsNewTickets: boolean;
  unfitSinceMs: number | undefined;
  readonly avoidedUntilMs: Map<HostId, number>;
}

/** Chooses the hosts for the standbys of this host's volumes and of the workers that it acts for, and updates them. */
export class StandbySender {
  readonly #context: StandbysContext;
  readonly #receiver: StandbyReceiver;
  readonly #limit = new SharedLimit('standby-updates', UPDATES_MAX);
  readonly #progress = new Map<string, Progress>();

  constructor(context: StandbysContext, receiver: StandbyReceiver) {
    this.#context = context;
    this.#receiver = receiver;
    const { controllers, hostChanges, nearbySets, watchSets, performsFor } = context;
    const keys = (stack?: string) => nearbySets(stack).flatMap((set) => (performsFor(set.hostId) ? keyOf(set) : []));
    controllers.define({
      name: 'standby-updates',
      watches: [watchSets(keys), watch(hostChanges.status, () => keys()), ...context.performerWatches],
      keys,
      requires: ['synced'],
      debounceMs: 500,
      reconcile: (key, signal) => this.#reconcile(key, signal),
      forget: (key) => this.#progress.delete(key),
    });
  }

  async #reconcile(key: string, signal: AbortSignal): Promise<Result> {
    const { setAt, records, clock, performsFor, stateOf, setProblem } = this.#context;
    const set = setAt(key);
    // A worker that is down cannot send, and its standby must stay as it is.
    if (set === undefined || !performsFor(set.hostId) || ['down', 'gone'].includes(stateOf(set.hostId))) return;
    const progress = this.#progress.get(key) ?? {
      startedMs: Number.NEGATIVE_INFINITY,
      notBeforeMs: 0,
      failures: 0,
      needsNewTickets: false,
      unfitSinceMs: undefined,
      avoidedUntilMs: new Map(),
    };
    this.#progress.set(key, progress);
    const standby = standbyOf(records, set);
    const isSettled = standby?.isComplete && stateOf(standby.hostId) === 'up' && progress.failures === 0;
    const waitMs =
      Math.max(progress.notBeforeMs, isSettled ? progress.startedMs + set.intervalMs : 0) - clock.monotonicMs();
    if (waitMs > 0) return { requeueAfterMs: waitMs };
    const tenant = tenantOfStack(records, set.stack);
    if (!this.#limit.hasRoomFor(tenant)) return { requeueAfterMs: REST_MS };
    using _slot = this.#limit.take(tenant);
    progress.startedMs = clock.monotonicMs();
    let problem: Message | undefined;
    try {
      problem = await this.#update(set, progress, signal);
      progress.failures = 0;
    } catch (error) {
      if (!(error instanceof ShoalError) || signal.aborted) throw error;
      problem = msg('standbys.update-failed', { volume: key, reason: error.codedMessage });
      progress.failures += 1;
    }
    // A failed update may have paused the app, so repeated ones slow down.
    const retryMs = Math.min(
      RETRY_MS * 2 ** Math.min(progress.failures - 1, 5),
      Math.max(set.intervalMs, 3 * RETRY_MS),
    );
    const restMs = progress.failures === 0 ? REST_MS : retryMs;
    progress.notBeforeMs = clock.monotonicMs() + restMs;
    const isBehind = progress.failures > 0 && standby !== undefined && this.#context.isStale(set, standby);
    await setProblem(set.sources[0], problem, isBehind ? standby : undefined);
    return { requeueAfterMs: restMs };
  }

  /** Returns a problem that does not prevent the update. */
  async #update(set: StandbySet, progress: Progress, signal: AbortSignal): Promise<Message | undefined> {
    const { hostOf, performerOf, view, clock } = this.#context;
    const { localCopies: copies, volumeFiles, claim } = hostOf(set.hostId);
    using _claim = await claim(keyOf(set), signal);
    if (set.names.length > limits.volumesPerMove)
      throw new ShoalError('conflict', msg('volumes.too-many-linked', { max: limits.volumesPerMove }));
    const volumes = [];
    for (const { volume: name, id: sourceId } of set.sources) {
      const { dockerName } = await copies.current(set.stack, name, signal);
      volumes.push({ name, sourceId, sizeBytes: (await volumeFiles.measure(dockerName, signal)).sizeBytes });
    }
    const { hostId, unfit } = await this.#chooseHost(set, progress, signal);
    const subject = { stack: set.stack, volumes: [...set.names] };
    const receiver = performerOf(hostId);
    const request = {
      stack: set.stack,
      volumes,
      needsNewTickets: progress.needsNewTickets,
      ...(receiver !== hostId && { worker: hostId }),
    };
    try {
      const { updateId, tickets } = await this.#receiver.begin(receiver, subject, request, signal);
      progress.needsNewTickets = false;
      const transfer = { sources: [...set.sources], to: hostId, tickets };
      const { offsetMs, pausedMs, isFenced } = await transferInstant(this.#context, set.hostId, transfer, signal);
      const update = { updateId, offsetMs, pausedMs, isFenced: isFenced && set.isAutomatic };
      const { imageProblem } = await this.#receiver.commit(receiver, subject, { ...request, ...update }, signal);
      const reason = unfit ?? (imageProblem && fromDetail(imageProblem));
      return reason && msg('standbys.unfit', { volume: keyOf(set), host: view.nameOf(hostId), reason });
    } catch (error) {
      const code = error instanceof ShoalError ? error.code : 'internal';
      // New tickets make the next update compare all files, which does not help a pause that was too short.
      if (code === 'timeout' || code === 'conflict') throw error;
      progress.needsNewTickets = true;
      if (code === 'disk-full' || code === 'rate-limited' || progress.failures + 1 >= FAILED_ATTEMPTS_MAX)
        progress.avoidedUntilMs.set(hostId, clock.monotonicMs() + AVOID_MS);
      throw error;
    }
  }

  /** Returns the best host that can run the apps. If none can, an existing standby is still updated, because it holds the data. */
  async #chooseHost(set: StandbySet, progress: Progress, signal: AbortSignal) {
    const { records, view, clock, stateOf } = this.#context;
    const isUsable = (id: HostId) =>
      id !== set.hostId && view.isHost(id) && mayHold(records, id, set.stack, set.names[0], false);
    const existing = standbyOf(records, set, set.names[0], isUsable)?.hostId;
    const ranked = this.#rank(set, existing, progress).filter(isUsable);
    const reasons = new Map<HostId, Message>();
    for (const hostId of ranked) {
      const reason = await checkTarget(this.#context, set.stack, set.names, hostId, signal).then(
        () => undefined,
        (error: unknown) => (error instanceof ShoalError ? error.codedMessage : Promise.reject(error)),
      );
      if (reason === undefined) {
        progress.unfitSinceMs = undefined;
        return { hostId };
      }
      reasons.set(hostId, reason);
      if (hostId !== existing) continue;
      // The host returns soon, and another one would need a full copy.
      if (view.intentOf(hostId)?.reboot !== undefined && stateOf(hostId) !== 'down') break;
      progress.unfitSinceMs ??= clock.monotonicMs();
      if (stateOf(hostId) !== 'drained' && clock.monotonicMs() - progress.unfitSinceMs < REPLACE_AFTER_MS) break;
    }
    const unfit = existing && reasons.get(existing);
    if (existing && unfit && stateOf(existing) !== 'down') return { hostId: existing, unfit };
    const sentences = [...reasons.values()].slice(0, REASONS_MAX);
    throw new ShoalError(
      'unplaceable',
      sentences[0] ? msg('common.sentences', { sentences }) : msg('standbys.no-host'),
    );
  }

  /** Prefers hosts on which updates work, then members, then another zone, then hosts without a sibling's volume, then the standby's host. */
  #rank({ stack, names, hostId: own }: StandbySet, existing: HostId | undefined, progress: Progress): HostId[] {
    const { records, view, clock } = this.#context;
    const zoneOf = (hostId: HostId) => view.host(hostId)?.labels.zone ?? view.recordOf(hostId)?.zone;
    const bases = new Set(names.map(baseName));
    const siblings = records
      .list(volumeRecords.prefix(stack))
      .flatMap(({ value: { name } }) =>
        bases.has(baseName(name)) ? (currentCopy(records, stack, name)?.hostId ?? []) : [],
      );
    const penalty = (hostId: HostId) =>
      16 * Number((progress.avoidedUntilMs.get(hostId) ?? 0) > clock.monotonicMs()) +
      8 * Number(!view.abilitiesOf(hostId).isTrusted) +
      4 * Number(zoneOf(hostId) === zoneOf(own)) +
      2 * Number(siblings.includes(hostId)) +
      Number(hostId !== existing);
    return rankHosts(this.#context, stack, names[0]).sort((a, b) => penalty(a) - penalty(b));
  }
}
