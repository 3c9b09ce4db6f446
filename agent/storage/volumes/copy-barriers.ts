import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import type { VolumesContext } from './context.ts';
import type { Together, Witness } from './point-in-time.ts';

/** The steps of a copy on one host, in order. */
const STAGES = ['absent', 'joined', 'copied', 'first', 'ready', 'paused'] as const;
type Stage = (typeof STAGES)[number];

/** How long a call waits for the stage before it returns the current one. */
const POLL_MS = 2_000;
const RETRY_MS = 250;
const SILENCE_MS = 15_000;
/** The operation of another host may wait for a free slot. */
const JOIN_MS = 10 * 60_000;
/** How long the other hosts can ask for the last stage of a copy that has ended. */
const KEEP_MS = JOIN_MS;

const Index = Type.Integer({ minimum: 0, maximum: STAGES.length });
const stageCall = defineCall('volumes.copy-stage', {
  request: Type.Object({ id: Type.String({ maxLength: 256 }), stage: Index }),
  response: Type.Object({ stage: Index, hasFailed: Type.Boolean() }),
  timeoutMs: POLL_MS + 3_000,
  toWorkers: true,
});

/** The part of a host or of a witness in a copy. */
interface Part {
  readonly id: string;
  readonly hostId: HostId;
}

interface Progress {
  stage: number;
  hasFailed: boolean;
}

/** This host's part in a copy of several hosts. Disposing of it before `pass` makes the others fail. */
export interface Barrier extends Disposable {
  reach(stage: Stage): void;
  /** Waits until the other hosts, or only those whose id sorts before this host's, have reached a stage. */
  waitFor(whom: 'all' | 'earlier', stage: Stage, timeoutMs: number, signal: AbortSignal): Promise<void>;
  /** Records that this host has seen all others paused. */
  pass(): void;
}

const ALONE: Barrier = { reach() {}, async waitFor() {}, pass() {}, [Symbol.dispose]() {} };

/** Lets hosts wait for each other. Each publishes only its own stage, so there is no coordinator to lose. */
export class CopyBarriers {
  readonly #context: VolumesContext;
  readonly #progress = new Map<string, Progress>();
  readonly #hostIds = new Map<string, readonly HostId[]>();
  /** Aborts at the next change of any stage. */
  #changed = new AbortController();

  constructor(context: VolumesContext) {
    this.#context = context;
    context.calls.serve(stageCall, ({ id, stage }) => this.#poll(id, stage), {
      allowWorker: ({ id }, from) => this.#hostIds.get(id)?.includes(from) ?? true,
    });
  }

  /** Returns the progress of a part on this host, once it has reached a stage or after `POLL_MS`. */
  async #poll(id: string, stage: number): Promise<Progress> {
    const { clock } = this.#context;
    const endMs = clock.monotonicMs() + POLL_MS;
    for (;;) {
      const progress = this.#progress.get(id) ?? { stage: 0, hasFailed: false };
      const leftMs = endMs - clock.monotonicMs();
      if (progress.stage >= stage || progress.hasFailed || leftMs < 1) return { ...progress };
      await pause(clock, leftMs, this.#changed.signal);
    }
  }

  join(together: Together | undefined): Barrier {
    if (together === undefined) return ALONE;
    const { id, hostIds, witnesses = [] } = together;
    const hosts = hostIds.filter((hostId) => hostId !== this.#context.hostId).map((hostId) => ({ id, hostId }));
    if (hosts.length + witnesses.length === 0) return ALONE;
    // A witness takes no turn. It is `copied` when the pause may start, and `paused` when it may end.
    return this.#join(id, hostIds, (stage) =>
      stage === 'copied' || stage === 'paused' ? [...hosts, ...witnesses] : hosts,
    );
  }

  /** @param timeoutMs how long the others may take to copy their data */
  witness({ id: pauseId, hostIds, witnesses = [] }: Together, id: string, timeoutMs: number): Witness {
    const hosts = hostIds.map((hostId) => ({ id: pauseId, hostId }));
    const barrier = this.#join(id, hostIds, (stage) => (stage === 'copied' ? [...hosts, ...witnesses] : hosts));
    const end = new DisposableStack();
    end.use(barrier);
    end.defer(() => {
      barrier.reach('paused');
      barrier.pass();
    });
    return {
      async awaitPause(signal) {
        try {
          barrier.reach('copied');
          await barrier.waitFor('all', 'copied', timeoutMs, signal);
          await barrier.waitFor('all', 'paused', timeoutMs, signal);
          return true;
        } catch (error) {
          if (signal.aborted || !(error instanceof ShoalError)) throw error;
          return false;
        }
      },
      [Symbol.dispose]: () => end.dispose(),
    };
  }

  /** @param readers the hosts that may ask for the stage. `partsAt` lists the parts to wait for at a stage. */
  #join(id: string, readers: readonly HostId[], partsAt: (stage: Stage) => readonly Part[]): Barrier {
    const { hostId, clock } = this.#context;
    const progress: Progress = { stage: 0, hasFailed: false };
    const change = (fields: Partial<Progress>) => {
      Object.assign(progress, fields);
      this.#changed.abort();
      this.#changed = new AbortController();
    };
    this.#progress.set(id, progress);
    this.#hostIds.set(id, readers);
    change({ stage: STAGES.indexOf('joined') });
    let hasPassed = false;
    return {
      reach: (stage) => change({ stage: STAGES.indexOf(stage) }),
      waitFor: async (whom, stage, timeoutMs, signal) => {
        const ended = new AbortController();
        const either = AbortSignal.any([signal, ended.signal]);
        const parts = partsAt(stage).filter((part) => whom === 'all' || part.hostId < hostId);
        await Promise.all(parts.map((part) => this.#waitFor(part, stage, timeoutMs, either))).finally(() =>
          ended.abort(),
        );
      },
      pass: () => {
        hasPassed = true;
      },
      [Symbol.dispose]: () => {
        change({ hasFailed: !hasPassed });
        clock.after(
          KEEP_MS,
          () => this.#progress.get(id) === progress && this.#progress.delete(id) && this.#hostIds.delete(id),
        );
      },
    };
  }

  async #waitFor({ hostId, id }: Part, wanted: Stage, timeoutMs: number, signal: AbortSignal): Promise<void> {
    const { calls, clock, view } = this.#context;
    const stage = STAGES.indexOf(wanted);
    const params = { host: view.nameOf(hostId) };
    const startMs = clock.monotonicMs();
    let heardAtMs = startMs;
    let hasJoined = wanted !== 'copied';
    for (;;) {
      const progress = await (hostId === this.#context.hostId
        ? this.#poll(id, stage)
        : calls.tryCall(hostId, stageCall, { id, stage }, { signal }));
      signal.throwIfAborted();
      const nowMs = clock.monotonicMs();
      if (progress === undefined) {
        if (nowMs - heardAtMs >= SILENCE_MS)
          throw new ShoalError('host-unreachable', msg('volumes.host-unavailable', params));
        await pause(clock, RETRY_MS, signal);
        continue;
      }
      // A host that has forgotten the copy has restarted.
      if (progress.hasFailed || (hasJoined && progress.stage === 0))
        throw new ShoalError('conflict', msg('volumes.other-copy-failed', params));
      if (progress.stage >= stage) return;
      heardAtMs = nowMs;
      hasJoined ||= progress.stage > 0;
      if (nowMs - startMs >= (hasJoined ? timeoutMs : JOIN_MS))
        throw new ShoalError('timeout', msg('volumes.other-copy-late', params));
    }
  }
}
