import Type from 'typebox';
import { type ErrorCode, ShoalError } from '../../../protocol/errors.ts';
import { hasLeft, isDead } from '../../../protocol/foundation/host-status.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { ContainerIdSchema, ExtraName } from '../../../protocol/schemas/foundation/common.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import {
  type AppUsageHistory,
  type Usage,
  UsageHistory,
  type UsagePoint,
} from '../../../protocol/schemas/inspection/usage.ts';
import { hostsThatRan, queryAllHosts } from '../../foundation/hosts/query-all-hosts.ts';
import { defineCall, NoFields, QUERY_MS } from '../../foundation/mesh/define-call.ts';
import { usageFormat } from './core/formats.ts';
import { fitRange, type RangeRequest } from './core/range.ts';
import { endAt, totalOf, usageHistoryOf } from './core/usage-history.ts';
import type { MeshTrafficDeps } from './mesh-traffic.ts';
import type { LatestSample, UsageSampler } from './usage-sampler.ts';

const Sample = Type.Tuple([Type.Number(), Type.Number(), Type.Number(), Type.Number(), Type.Number(), Type.Number()]);
const LatestShape = Type.Object({ atMs: Type.Number(), sample: Sample });
const CurrentUsage = Type.Object({
  host: Type.Optional(LatestShape),
  containers: Type.Array(Type.Object({ id: ContainerIdSchema, newest: LatestShape }), {
    maxItems: limits.containersPerHost,
  }),
});
type CurrentUsage = Type.Static<typeof CurrentUsage>;
const HistoryRequest = Type.Object({
  containerId: Type.Optional(ContainerIdSchema),
  name: Type.Optional(ExtraName),
  sinceMs: Type.Number(),
  untilMs: Type.Optional(Type.Number()),
  stepMs: Type.Optional(Type.Integer({ minimum: 1 })),
});
type HistoryRequest = Type.Static<typeof HistoryRequest>;
const AppHistoryRequest = Type.Object({
  appUid: Type.String({ maxLength: 64 }),
  sinceMs: Type.Number(),
  untilMs: Type.Optional(Type.Number()),
  stepMs: Type.Optional(Type.Integer({ minimum: 1 })),
});
type AppHistoryRequest = Type.Static<typeof AppHistoryRequest>;

const nowCall = defineCall('usage.now', {
  request: NoFields,
  response: CurrentUsage,
  timeoutMs: QUERY_MS,
  toWorkers: true,
});
const historyCall = defineCall('usage.history', {
  request: HistoryRequest,
  response: UsageHistory,
  timeoutMs: 5_000,
  toWorkers: true,
});
const appHistoryCall = defineCall('usage.app-history', {
  request: AppHistoryRequest,
  response: UsageHistory,
  timeoutMs: 5_000,
  toWorkers: true,
});

export interface MeshUsageDeps extends MeshTrafficDeps {
  readonly sampler: UsageSampler;
  readonly containers: () => readonly Container[];
}

/** Collects the resource usage of all hosts and containers. Usage is not gossiped, so each request queries the hosts. */
export class MeshUsage {
  readonly #deps: MeshUsageDeps;

  constructor(deps: MeshUsageDeps) {
    this.#deps = deps;
    const { calls, sampler } = deps;
    calls.serve(nowCall, () => currentOf(sampler));
    calls.serve(appHistoryCall, (request) => this.#read(request.appUid, request));
    calls.serve(historyCall, ({ containerId, name, ...range }) =>
      containerId === undefined
        ? this.#read(undefined, range)
        : sampler.history(containerId, range.sinceMs, range.stepMs, name),
    );
  }

  /** Returns the usage history of a host or of one of its containers. @throws ShoalError host-unreachable, timeout */
  async history(hostId: HostId, request: HistoryRequest): Promise<UsageHistory> {
    return endAt(await this.#deps.calls.call(hostId, historyCall, request), request.untilMs);
  }

  /** Returns the total usage of an app. All hosts are queried, because any of them may have run it earlier. */
  async appHistory({ appUid, ...wanted }: AppHistoryRequest): Promise<AppUsageHistory> {
    const { calls, view, clock } = this.#deps;
    const range = fitRange(wanted, clock.nowMs());
    const { responses, missing } = await queryAllHosts(hostsThatRan(view, { appUid }), (hostId) =>
      calls.call(hostId, appHistoryCall, { appUid, ...range }),
    );
    const histories = responses.map(({ response }) => response);
    return {
      history: totalOf(histories, range.stepMs, clock.nowMs()),
      missing: missing.map(({ hostName }) => hostName).sort(),
    };
  }

  /** Reads the history of this host, or an app's part on it. */
  #read(appUid: string | undefined, request: RangeRequest): Promise<UsageHistory> {
    const { store, inTurn, clock } = this.#deps;
    const range = fitRange(request, clock.nowMs());
    return inTurn(appUid, async () => {
      const points = await store.read(usageFormat, appUid === undefined ? {} : { appUid }, range);
      const host = appUid === undefined || points.size === 0 ? points : await store.read(usageFormat, {}, range);
      return usageHistoryOf(points, host, range.stepMs);
    });
  }

  /** Returns the latest usage of all hosts and containers. The hosts are queried in parallel. */
  async now(): Promise<Usage> {
    const { view, containers, calls } = this.#deps;
    const usage: Usage = { hosts: [], containers: [], missing: [] };
    const byId = new Map(containers().map((container) => [container.id, container]));
    const hosts = view.hosts().filter(({ status }) => !hasLeft(status));
    await Promise.all(
      hosts.map(async ({ hostId, name, status }) => {
        if (isDead(status)) {
          usage.missing.push({ hostId, hostName: name, code: 'host-unreachable' });
          return;
        }
        try {
          const now = await calls.call(hostId, nowCall, {});
          if (now.host !== undefined) usage.hosts.push({ ...pointOf(now.host), hostId, hostName: name });
          for (const { id, newest } of now.containers) {
            const known = byId.get(id);
            if (known?.hostId !== hostId) continue;
            const { name: container, memoryLimitBytes = 0, stack, app } = known;
            const names = { containerId: id, container, stack, app, hostId, hostName: name };
            usage.containers.push({ ...pointOf(newest), ...names, memoryLimitBytes });
          }
        } catch (error) {
          const code: ErrorCode = error instanceof ShoalError ? error.code : 'internal';
          usage.missing.push({ hostId, hostName: name, code });
        }
      }),
    );
    const by = (a: { hostName: string }, b: { hostName: string }) => (a.hostName < b.hostName ? -1 : 1);
    usage.hosts.sort(by);
    usage.containers.sort((a, b) => (a.container < b.container ? -1 : 1));
    return usage;
  }
}

function currentOf(sampler: UsageSampler): CurrentUsage {
  const wire = ({ atMs, sample }: LatestSample) => ({
    atMs,
    sample: [...sample] as [number, number, number, number, number, number],
  });
  return {
    ...(sampler.host === undefined ? {} : { host: wire(sampler.host) }),
    containers: [...sampler.containers].map(([id, newest]) => ({ id, newest: wire(newest) })),
  };
}

function pointOf({ atMs, sample }: CurrentUsage['containers'][number]['newest']): UsagePoint {
  const [cpuMilli, memoryBytes, receivedBytesPerS, sentBytesPerS, readBytesPerS, writtenBytesPerS] = sample;
  return {
    at: new Date(atMs).toISOString(),
    cpuMilli,
    memoryBytes,
    receivedBytesPerS,
    sentBytesPerS,
    readBytesPerS,
    writtenBytesPerS,
  };
}
