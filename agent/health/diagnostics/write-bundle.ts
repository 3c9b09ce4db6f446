import Type from 'typebox';
import { messageOfError } from '../../../protocol/errors.ts';
import { isDown } from '../../../protocol/foundation/host-status.ts';
import { formatMessage } from '../../../protocol/messages/message.ts';
import type { Host } from '../../../protocol/schemas/foundation/host.ts';
import type { EventsApi } from '../../foundation/events/api.ts';
import type { HostsApi } from '../../foundation/hosts/api.ts';
import { hostLostError } from '../../foundation/hosts/host-loss.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { createPacer } from '../../foundation/lib/pacer.ts';
import type { Calls } from '../../foundation/mesh/calls.ts';
import { defineCall, rawBytes } from '../../foundation/mesh/define-call.ts';
import type { OperationsApi } from '../../foundation/operations/api.ts';
import type { MetricsApi } from '../../inspection/metrics/api.ts';
import type { BundleSummary } from './api.ts';
import { createMask } from './core/mask-secrets.ts';
import { type KnownSecretsDeps, knownSecrets } from './known-secrets.ts';
import { packFiles, type TextFile } from './pack-files.ts';
import { SERVICES } from './service-logs.ts';

const HOSTS_AT_ONCE = 8;
const NEWEST = 10_000;
/** Fields that repeat the whole of a message, or hold what a container was given or printed. */
const OMITTED = /^(coded[A-Z].*|params|env|spec|output|command)$/;

export const serviceLogCall = defineCall('diagnostics.log', {
  request: Type.Object({ service: Type.Enum(SERVICES) }),
  response: rawBytes,
  timeoutMs: 15_000,
  toWorkers: true,
  isEndedByHostLoss: true,
});

export interface BundleDeps extends KnownSecretsDeps {
  readonly calls: Calls;
  readonly clock: Clock;
  readonly platform: HostsApi & EventsApi & OperationsApi & MetricsApi;
}

/** Returns the support bundle as a tar archive. Its last file is `summary.json`. */
export const writeBundle = (deps: BundleDeps, signal: AbortSignal): AsyncIterable<Uint8Array> =>
  packFiles(bundleFiles(deps, signal));

async function* bundleFiles(deps: BundleDeps, signal: AbortSignal): AsyncGenerator<TextFile> {
  const { platform, clock } = deps;
  const pace = createPacer(clock);
  const { values, unreadable } = await knownSecrets(deps, pace);
  const mask = createMask(values);
  const clean = (key: string, value: unknown) => {
    if (OMITTED.test(key)) return undefined;
    // A container's output can follow the first line of any message.
    return typeof value === 'string' ? mask(value.replace(/\n.*/s, '')) : value;
  };
  const json = (name: string, value: unknown) => ({ name, text: `${JSON.stringify(value, clean, 2)}\n` });
  const hosts = platform.hosts();
  const lists = {
    containers: platform.containers(),
    events: platform.events().slice(-NEWEST),
    operations: platform.operations().slice(-NEWEST),
    'controller-failures': await platform.checkControllers(),
  };
  for (const [name, items] of Object.entries(lists)) {
    let text = '';
    for (const item of items) {
      await pace();
      text += `${JSON.stringify(item, clean)}\n`;
    }
    yield { name: `${name}.jsonl`, text };
  }
  yield { name: 'metrics.txt', text: mask(await platform.metrics()) };
  const problems = unreadable === 0 ? [] : [`${unreadable} secrets cannot be decrypted here, so they were not masked`];
  for (let first = 0; first < hosts.length; first += HOSTS_AT_ONCE) {
    const batch = hosts.slice(first, first + HOSTS_AT_ONCE);
    for (const { host, logs, problem } of await Promise.all(batch.map((each) => logsOf(deps, each, signal)))) {
      yield json(`hosts/${host.name}/host.json`, platform.host(host.id) ?? host);
      for (const { name, text } of logs) {
        await pace();
        yield { name: `hosts/${host.name}/${name}`, text: mask(text) };
      }
      if (problem !== undefined) problems.push(`The logs of ${host.name} are missing or incomplete: ${problem}`);
    }
  }
  const summary: BundleSummary = {
    createdAt: new Date(clock.nowMs()).toISOString(),
    collectedBy: platform.hostName,
    hosts: hosts.map(({ name, status, agentVersion }) => ({ name, status, agentVersion })),
    problems,
  };
  yield json('summary.json', summary);
}

async function logsOf({ calls }: BundleDeps, host: Host, signal: AbortSignal) {
  const logs: TextFile[] = [];
  try {
    if (isDown(host.status)) throw hostLostError(host.name, host.status);
    for (const service of SERVICES) {
      const bytes = await calls.call(host.id, serviceLogCall, { service }, { signal });
      if (bytes.length > 0) logs.push({ name: `${service}.log`, text: Buffer.from(bytes).toString() });
    }
    return { host, logs, problem: logs.length === 0 ? 'it has no journal and no log file' : undefined };
  } catch (error) {
    signal.throwIfAborted();
    return { host, logs, problem: formatMessage(messageOfError(error)) };
  }
}
