import Type from 'typebox';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { ContainerIdSchema } from '../../../protocol/schemas/foundation/common.ts';
import type { Build, BuildLog } from '../../../protocol/schemas/stacks/build.ts';
import { fairEvictions } from '../../foundation/lib/core/fair-evictions.ts';
import type { Folder } from '../../foundation/lib/folder.ts';
import { pause } from '../../foundation/lib/pause.ts';
import { rank } from '../../foundation/mesh/core/rendezvous.ts';
import { defineCall } from '../../foundation/mesh/define-call.ts';
import { BoundedLog, LOG_LENGTH_MAX } from './core/bounded-log.ts';
import { type Attempt, isActive, runnerOf } from './core/progress.ts';
import type { BuildsDeps } from './deps.ts';
import { buildRecords } from './records.ts';

const FOLDER_BYTES_MAX = 256 * 2 ** 20;
const WAIT_MS = 5_000;
const POLL_MS = 200;
/** How many members are asked for the copy of a log. Members that joined later may rank before the one that has it. */
const COPY_CANDIDATES = 8;

const Text = Type.String({ maxLength: LOG_LENGTH_MAX });
const readCall = defineCall('builds.read-log', {
  request: Type.Object({ claimId: ContainerIdSchema, offset: Type.Integer({ minimum: 0 }) }),
  response: Type.Union([Type.Object({ text: Text, isComplete: Type.Boolean() }), Type.Null()]),
  timeoutMs: 5_000,
});
const storeCall = defineCall('builds.store-log', {
  request: Type.Object({ claimId: ContainerIdSchema, text: Text }),
  response: Type.Boolean(),
  timeoutMs: 5_000,
});

/** Keeps the log of each attempt in memory while it runs, and then on the disks of its host and one other member. */
export class BuildLogs {
  readonly #deps: BuildsDeps;
  readonly #folder: Folder;
  readonly #live = new Map<string, BoundedLog>();

  constructor(deps: BuildsDeps) {
    this.#deps = deps;
    this.#folder = deps.openFolder('build-logs');
    deps.calls.serve(readCall, async ({ claimId, offset }) => {
      const live = this.#live.get(claimId);
      if (live !== undefined) return { text: live.text.slice(offset), isComplete: false };
      const bytes = await this.#folder.read(claimId, 0, 3 * LOG_LENGTH_MAX);
      return bytes.length === 0 ? null : { text: new TextDecoder().decode(bytes).slice(offset), isComplete: true };
    });
    deps.calls.serve(storeCall, async ({ claimId, text }) => {
      try {
        await this.#folder.put(claimId, Buffer.from(text));
        return true;
      } catch (error) {
        deps.log.warn({ error }, 'cannot store the log of a build');
        return false;
      }
    });
  }

  /** Starts the log of an attempt on this host. Disposing of it stores it. */
  open(attempt: Attempt): AsyncDisposable & { append(text: string): void } {
    const { claimId } = attempt;
    const log = new BoundedLog();
    this.#live.set(claimId, log);
    return {
      append: (text) => log.append(text),
      [Symbol.asyncDispose]: async () => {
        const request = { claimId, text: log.complete() };
        await Promise.all(
          this.#holders(attempt, 1).map((hostId) => this.#deps.calls.tryCall(hostId, storeCall, request)),
        );
        this.#live.delete(claimId);
      },
    };
  }

  /** Reads the log of a build's last attempt. The cursor is `ATTEMPT-OFFSET`. @throws ShoalError not-found if the log is lost */
  async read(requested: Build, after: string | undefined, signal: AbortSignal): Promise<BuildLog> {
    const { records, clock } = this.#deps;
    const untilMs = clock.monotonicMs() + (after === undefined ? 0 : WAIT_MS);
    for (;;) {
      const part = await this.#readOnce(records.get(buildRecords.key(requested)) ?? requested, after);
      if (part.text !== '' || part.isComplete || clock.monotonicMs() >= untilMs) return part;
      if (!(await pause(clock, POLL_MS, signal))) return part;
    }
  }

  /** Deletes the logs of deleted builds. If the folder is too large, the team that has the most loses its oldest. */
  async prune(): Promise<void> {
    const files = await this.#folder.list();
    if (files.length === 0) return;
    const builds = this.#deps.records.list(buildRecords.prefix());
    const teams = new Map<string, string | undefined>(
      builds.flatMap(({ value }) => value.attempts.map(({ claimId }) => [claimId, this.#deps.teamOf(value.stack)])),
    );
    const { wanted = [], orphaned = [] } = Object.groupBy(files, ({ name }) =>
      teams.has(name) ? 'wanted' : 'orphaned',
    );
    const excessBytes = wanted.reduce((sum, { sizeBytes }) => sum + sizeBytes, -FOLDER_BYTES_MAX);
    const evicted = fairEvictions(
      wanted,
      excessBytes,
      ({ name }) => teams.get(name),
      ({ sizeBytes }) => sizeBytes,
    );
    for (const { name } of [...orphaned, ...evicted]) await this.#folder.remove(name);
  }

  async #readOnce(build: Build, after = '0-0'): Promise<BuildLog> {
    const { attempts } = build;
    const [seenAttempts = 0, seenLength = 0] = after.split('-').map(Number);
    const attempt = attempts.at(-1);
    const nothing = { text: '', next: after, isComplete: !isActive(build) };
    if (attempt === undefined || seenAttempts > attempts.length) return nothing;
    const offset = seenAttempts === attempts.length ? seenLength : 0;
    for (const hostId of this.#holders(attempt, isActive(build) ? 0 : COPY_CANDIDATES)) {
      const part = await this.#deps.calls.tryCall(hostId, readCall, { claimId: attempt.claimId, offset });
      if (!part) continue;
      const next = `${attempts.length}-${offset + part.text.length}`;
      return { text: part.text, next, isComplete: part.isComplete && !isActive(build) };
    }
    // A client that follows the log should go on to report how the build ended.
    if (isActive(build) || seenAttempts > 0 || build.state === 'cancelled') return nothing;
    throw new ShoalError('not-found', msg('builds.log-unavailable', { host: attempt.hostName }));
  }

  #holders(attempt: Attempt, copies: number): HostId[] {
    const { claimId } = attempt;
    const hostId = runnerOf(attempt);
    const alive = this.#deps.view.aliveIds();
    const others = alive.filter((id) => id !== hostId);
    return [...alive.filter((id) => id === hostId), ...rank(claimId, others, copies)];
  }
}
