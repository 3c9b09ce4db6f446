import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { type ErrorCode, ShoalError } from '../../protocol/errors.ts';
import type { ContainerId, HostId } from '../../protocol/ids.ts';
import { limits } from '../../protocol/limits.ts';
import { ContainerIdSchema, ExtraName } from '../../protocol/schemas/common.ts';
import type { Container } from '../../protocol/schemas/host.ts';
import { type AppUsageHistory, type Usage, UsageHistory, type UsagePoint } from '../../protocol/schemas/usage.ts';
import { decodeJson, encodeJson } from '../catalog/record-body.ts';
import { isDown } from '../hosts/core/placed-container.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import type { Transport } from '../mesh/transport.ts';
import { totalOf } from './core/app-histories.ts';
import type { LatestSample, UsageSampler } from './usage-sampler.ts';

/** A host that does not respond within this time is listed as missing. */
const CURRENT_TIMEOUT_MS = 1_500;
const HISTORY_TIMEOUT_MS = 5_000;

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
const appRequestShape = Compile(AppHistoryRequest);
const [currentShape, requestShape, historyShape] = [
  Compile(CurrentUsage),
  Compile(HistoryRequest),
  Compile(UsageHistory),
];

export interface MeshUsageDeps {
  readonly transport: Transport;
  readonly sampler: UsageSampler;
  readonly view: Pick<MeshView, 'hosts'>;
  readonly containers: () => readonly Container[];
}

/** Collects the resource usage of all hosts and containers. Usage is not gossiped, so each request queries the hosts. */
export class MeshUsage {
  readonly #deps: MeshUsageDeps;

  constructor(deps: MeshUsageDeps) {
    this.#deps = deps;
    const { transport, sampler } = deps;
    transport.handle('usage.now', async () => encodeJson(currentOf(sampler)));
    transport.handle('usage.app-history', async (_from, body) => {
      const request = decodeJson<AppHistoryRequest>(body, (value) => appRequestShape.Check(value), 'usage request');
      return encodeJson(sampler.appHistory(request.appUid, request.sinceMs, request.stepMs));
    });
    transport.handle('usage.history', async (_from, body) => {
      const { containerId, sinceMs, stepMs, name } = decodeJson<HistoryRequest>(
        body,
        (v) => requestShape.Check(v),
        'usage request',
      );
      return encodeJson(sampler.history(containerId as ContainerId | undefined, sinceMs, stepMs, name));
    });
  }

  /** Returns the usage history of a host or of one of its containers. @throws ShoalError host-unreachable, timeout */
  async history(hostId: HostId, request: HistoryRequest): Promise<UsageHistory> {
    const { transport, sampler } = this.#deps;
    if (hostId === transport.hostId) {
      return sampler.history(
        request.containerId as ContainerId | undefined,
        request.sinceMs,
        request.stepMs,
        request.name,
      );
    }
    const body = await transport.call(hostId, 'usage.history', encodeJson(request), { timeoutMs: HISTORY_TIMEOUT_MS });
    return decodeJson<UsageHistory>(body, (value) => historyShape.Check(value), 'usage history');
  }

  /** Returns the total usage of an app. All hosts are queried, because any of them may have run it earlier. */
  async appHistory({ appUid, sinceMs, stepMs }: AppHistoryRequest): Promise<AppUsageHistory> {
    const { transport, sampler, view } = this.#deps;
    const local = sampler.appHistory(appUid, sinceMs, stepMs);
    const request = encodeJson({ appUid, sinceMs, stepMs: local.stepMs });
    const read = async (hostId: HostId): Promise<UsageHistory> => {
      const body = await transport.call(hostId, 'usage.app-history', request, { timeoutMs: CURRENT_TIMEOUT_MS });
      return decodeJson<UsageHistory>(body, (value) => historyShape.Check(value), 'usage history');
    };
    const others = view.hosts().filter(({ hostId }) => hostId !== transport.hostId);
    const histories = await Promise.all(
      others.map(({ hostId, status }) => (isDown(status) ? undefined : read(hostId).catch(() => undefined))),
    );
    return {
      history: totalOf([local, ...histories.filter((history) => history !== undefined)], local.stepMs),
      missing: others.filter((_, index) => histories[index] === undefined).map(({ name }) => name),
    };
  }

  /** Returns the latest usage of all hosts and containers. The hosts are queried in parallel. */
  async now(): Promise<Usage> {
    const { view, containers } = this.#deps;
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
          const now = await this.#currentOf(hostId);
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

  async #currentOf(hostId: HostId): Promise<CurrentUsage> {
    const { transport, sampler } = this.#deps;
    if (hostId === transport.hostId) return currentOf(sampler);
    const body = await transport.call(hostId, 'usage.now', encodeJson({}), { timeoutMs: CURRENT_TIMEOUT_MS });
    return decodeJson<CurrentUsage>(body, (value) => currentShape.Check(value), 'usage');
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
