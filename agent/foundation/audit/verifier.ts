import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { AuditVerification } from '../../../protocol/schemas/foundation/audit.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import { membersOf, queryAllHosts } from '../hosts/query-all-hosts.ts';
import type { Clock } from '../lib/clock.ts';
import { compareText } from '../lib/core/order.ts';
import { Limiter } from '../lib/limiter.ts';
import type { Calls } from '../mesh/calls.ts';
import { filesCall, inspectCall } from './audit-calls.ts';
import { type Copy, compareCopies, FIRST_HASH, problemAt } from './core/compare-copies.ts';
import { chainsOf, isExpired, overLimit, type Segment, segmentOf } from './core/segments.ts';

/** Files that expire within this time are skipped, because a host whose clock is ahead has already deleted them. */
const EXPIRY_MARGIN_MS = 3_600_000;
const PROBLEMS_PER_HOST_MAX = 100;
const PARALLEL_HOSTS = 8;

export interface VerifierDeps {
  readonly view: Pick<MeshView, 'members' | 'nameOf'>;
  readonly clock: Clock;
  readonly retentionDays: () => number;
  readonly calls: Calls;
}

type HeldSegment = Segment & { readonly holders: readonly HostId[] };
type HostReport = AuditVerification['hosts'][number];

/** Has every host check its audit files, and compares the copies. */
export class Verifier {
  readonly #deps: VerifierDeps;

  constructor(deps: VerifierDeps) {
    this.#deps = deps;
  }

  /** @param host the id or name of the only host whose entries are checked */
  async verify(host: string | undefined, signal: AbortSignal): Promise<AuditVerification> {
    const { view, calls } = this.#deps;
    const { responses, missing } = await queryAllHosts(membersOf(view), (hostId) => calls.call(hostId, filesCall, {}));
    const files = responses.flatMap(({ hostId, response }) => response.map((file) => ({ ...file, hostId })));
    const segments = this.#retained(files).filter(({ origin }) =>
      [undefined, origin, view.nameOf(origin)].includes(host),
    );
    if (host !== undefined && segments.length === 0)
      throw new ShoalError('not-found', msg('audit.host-not-found', { host }));
    const responded = new Set(responses.map(({ hostId }) => hostId));
    const limiter = new Limiter(PARALLEL_HOSTS);
    const hosts = await Promise.all(
      [...Map.groupBy(segments, ({ origin }) => origin)].map(([origin, own]) =>
        limiter.run(() => this.#verifyHost(origin, own, responded.has(origin), signal)),
      ),
    );
    hosts.sort((a, b) => compareText(a.hostName, b.hostName));
    return { isIntact: hosts.every(({ problems }) => problems.length === 0), hosts, missing: [...missing] };
  }

  /** Returns the files that their origin must still have. */
  #retained(files: readonly { name: string; sizeBytes: number; hostId: HostId }[]): HeldSegment[] {
    const days = this.#deps.retentionDays();
    const soonMs = this.#deps.clock.nowMs() + EXPIRY_MARGIN_MS;
    const segments = [...Map.groupBy(files, ({ name }) => name)].flatMap(([name, copies]) => {
      const segment = segmentOf({ name, sizeBytes: Math.max(...copies.map(({ sizeBytes }) => sizeBytes)) });
      return segment === undefined || isExpired(segment, days, soonMs)
        ? []
        : { ...segment, holders: copies.map(({ hostId }) => hostId) };
    });
    const surplus = new Set(overLimit(segments));
    return segments.filter((segment) => !surplus.has(segment));
  }

  async #verifyHost(
    hostId: HostId,
    segments: readonly HeldSegment[],
    isUp: boolean,
    signal: AbortSignal,
  ): Promise<HostReport> {
    const report: HostReport = {
      hostId,
      hostName: this.#deps.view.nameOf(hostId),
      entries: 0,
      copies: 0,
      problems: [],
    };
    for (const chain of chainsOf(segments)) {
      // Undefined if the end of the previous file is unknown, because it has expired or is damaged.
      let lastHash: string | undefined;
      for (const segment of chain) {
        signal.throwIfAborted();
        const compared = compareCopies(segment.name, await this.#inspectCopies(segment, isUp));
        if (compared === undefined) continue;
        const { best, problems, completeCopies } = compared;
        if (lastHash !== undefined && !best.isCorrupt && best.previousHash !== lastHash) {
          problems.push(problemAt('gap', best.holder, segment.name, 1));
        }
        lastHash = problems.length > 0 ? undefined : (best.hashes.at(-1) ?? FIRST_HASH);
        report.problems = [...report.problems, ...problems].slice(0, PROBLEMS_PER_HOST_MAX);
        report.entries += best.hashes.length;
        report.copies = Math.min(report.copies || completeCopies, completeCopies);
        report.hostName = best.hostName ?? report.hostName;
      }
    }
    return report;
  }

  /** Reads the origin's file last, so that an entry that is being written does not make it look shorter than a copy. */
  async #inspectCopies({ name, origin, holders }: HeldSegment, isOriginUp: boolean): Promise<Copy[]> {
    const { calls, view } = this.#deps;
    const copyOn = async (hostId: HostId): Promise<Copy> => ({
      ...(await calls.call(hostId, inspectCall, { name })),
      holder: view.nameOf(hostId),
      isOrigin: hostId === origin,
    });
    const copies = await Promise.all(holders.filter((hostId) => hostId !== origin).map(copyOn));
    return isOriginUp ? [...copies, await copyOn(origin)] : copies;
  }
}
