import Type from 'typebox';
import { type ErrorCode, ShoalError } from '../../protocol/errors.ts';
import type { HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { ContainerIdSchema, ExtraName } from '../../protocol/schemas/common.ts';
import type { Container } from '../../protocol/schemas/host.ts';
import { type AppUsageHistory, type Usage, UsageHistory, type UsagePoint } from '../../protocol/schemas/usage.ts';
import { isDown } from '../hosts/core/placed-container.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Calls } from '../mesh/calls.ts';
import { defineCall, NoFields, QUERY_MS } from '../mesh/define-call.ts';
import { totalOf } from './core/app-histories.ts';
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
  stepMs: Type.Optional(Type.Integer({ minimum: 1 })),
});
type HistoryRequest = Type.Static<typeof HistoryRequest>;
const AppHistoryRequest = Type.Object({
  appUid: Type.String({ maxLength: 64 }),
  sinceMs: Type.Number(),
  stepMs: Type.Optional(Type.Integer({ minimum: 1 })),
});
type AppHistoryRequest = Type.Static<typeof AppHistoryRequest>;

const nowCall = defineCall('usage.now', { request: NoFields, response: CurrentUsage, timeoutMs: QUERY_MS });
const historyCall = defineCall('usage.history', { request: HistoryRequest, response: UsageHistory, timeoutMs: 5_000 });
const appHistoryCall = defineCall('usage.app-history', {
  request: AppHistoryRequest,
  response: UsageHistory,
  timeoutMs: QUERY_MS,
});

export interface MeshUsageDeps {
  readonly calls: Calls;
  readonly sampler: UsageSampler;
  readonly view: Pick<MeshView, 'hosts'>;
  readonly containers: () => readonly Container[];
}

/** Collects the resource usage of all hosts and containers. Usage is not gossiped, so each request queries the hosts. */
export class MeshUsage {
  readonly #deps: MeshUsageDeps;

  constructor(deps: MeshUsageDeps) {
    this.#deps = deps;
    const { calls, sampler } = deps;
    calls.serve(nowCall, () => currentOf(sampler));
    calls.serve(appHistoryCall, ({ appUid, sinceMs, stepMs }) => sampler.appHistory(appUid, sinceMs, stepMs));
    calls.serve(historyCall, ({ containerId, sinceMs, stepMs, name }) =>
      sampler.history(containerId, sinceMs, stepMs, name),
    );
  }

  /** Returns the usage history of a host or of one of its containers. @throws ShoalError host-unreachable, timeout */
  history(hostId: HostId, request: HistoryRequest): Promise<UsageHistory> {
    return this.#deps.calls.call(hostId, historyCall, request);
  }

  /** Returns the total usage of an app. All hosts are queried, because any of them may have run it earlier. */
  async appHistory({ appUid, sinceMs, stepMs }: AppHistoryRequest): Promise<AppUsageHistory> {
    const { calls, sampler, view } = this.#deps;
    const local = sampler.appHistory(appUid, sinceMs, stepMs);
    const request = { appUid, sinceMs, stepMs: local.stepMs };
    const others = view.hosts().filter(({ hostId }) => hostId !== calls.hostId);
    const histories = await Promise.all(
      others.map(({ hostId, status }) => (isDown(status) ? undefined : calls.tryCall(hostId, appHistoryCall, request))),
    );
    return {
      history: totalOf([local, ...histories.filter((history) => history !== undefined)], local.stepMs),
      missing: others.filter((_, index) => histories[index] === undefined).map(({ name }) => name),
    };
  }

  /** Returns the latest usage of all hosts and containers. The hosts are queried in parallel. */
  async now(): Promise<Usage> {
    const { view, containers, calls } = this.#deps;
    const usage: Usage = { hosts: [], containers: [], missing: [] };
    const byId = new Map(containers().map((container) => [container.id, container]));
    const hosts = view.hosts().filter(({ status }) => status !== 'left');
    await Promise.all(
      hosts.map(async ({ hostId, name, status }) => {
        if (status === 'dead') {
          usage.missing.push({ hostId, hostName: name, code: 'host-unreachable' });
          return;
        }
        try {
          const now = await calls.call(hostId, nowCall, {});
          if (now.host !== undefined) usage.hosts.push({ ...pointOf(now.host), hostId, hostName: name });
          for (const { id, newest } of now.containers) {
            const known = byId.get(id);
            if (known?.hostId !== hostId) continue;
            const { name: container, memoryLimitBytes = 0, group, app } = known;
            const names = { containerId: id, container, group, app, hostId, hostName: name };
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
