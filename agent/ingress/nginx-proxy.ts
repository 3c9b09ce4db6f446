import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { messageOfError, ShoalError } from '../../protocol/errors.ts';
import { type Message, msg } from '../../protocol/messages/message.ts';
import { deadlineAfter } from '../lib/deadline-after.ts';
import { readIfPresent, writePrivateFile } from '../lib/local-files.ts';
import { readStartError } from '../lib/start-error.ts';
import { encodeState, skipRoute } from './core/encode-state.ts';
import {
  canBind,
  formatListeners,
  type HostSockets,
  isSameListener,
  type ListenerConfig,
  listenersOf,
  parseHostSockets,
  parseListeners,
} from './core/listeners.ts';
import type { AccessLogChunk, ProxyState, ProxyStats } from './core/proxy-state.ts';
import type { Applied, HttpProxy } from './proxy.ts';

/** The largest body that the control socket accepts (nginx/nginx.conf). */
const MAX_STATE_BYTES = 16 * 2 ** 20;
/** The room for the digest in that body. */
const DIGEST_BYTES = 128;
const TIMEOUT_MS = 10_000;
const RELOAD_POLL_MS = 20;

const Count = Type.Integer({ minimum: 0 });
const Breaker = { routeId: Type.String(), address: Type.String(), state: Type.Enum(['closed', 'open', 'half-open']) };
const RouteStats = Type.Object({
  id: Type.String(),
  requests: Count,
  errors: Count,
  failures: Type.Optional(Type.Record(Type.String(), Count)),
  fallbacks: Count,
  latencySumMs: Count,
  latencyBuckets: Type.Array(Count),
});
/** The responses of nginx/control.lua. */
const responses = {
  /** `stream` is absent while nginx still runs the code of 0.2.0. */
  status: Compile(
    Type.Object({
      digest: Type.String(),
      listeners: Type.String(),
      stream: Type.Optional(Type.String()),
      isReloading: Type.Optional(Type.Boolean()),
    }),
  ),
  state: Compile(Type.Object({})),
  stats: Compile(
    Type.Object({
      bootId: Type.String(),
      routes: Type.Array(RouteStats),
      breakers: Type.Array(Type.Object(Breaker)),
      transitions: Type.Array(Type.Object({ sequence: Count, ...Breaker })),
      skipped: Type.Optional(
        Type.Array(
          Type.Object({
            kind: Type.Enum(['route', 'endpoint', 'certificate']),
            id: Type.String(),
            address: Type.Optional(Type.String()),
            reason: Type.String(),
          }),
        ),
      ),
    }),
  ),
  inFlight: Compile(Type.Record(Type.String(), Count)),
};

/** Controls the nginx that bin/shoal-ingress runs, through the socket and the files in its runtime directory. */
export class NginxProxy implements HttpProxy {
  readonly #directory: string;
  #savedDigest: string | undefined;
  #hasIpv6: boolean | undefined;
  #lastApply: Promise<unknown> = Promise.resolve();

  constructor(directory: string) {
    this.#directory = directory;
  }

  apply(state: ProxyState, signal: AbortSignal): Promise<Applied> {
    const applied = this.#lastApply.then(() =>
      this.#attempt(signal, async (deadline) => {
        const { digest, listeners, stream } = await this.#call('/status', responses.status, deadline);
        const { served, problem } = this.#supported(state, stream !== undefined);
        await this.#load(served, digest, deadline);
        const bindable = problem === undefined ? served : { ...served, passthroughs: [] };
        const takenPorts = await this.#listen(bindable, { listeners, stream: stream ?? '' }, deadline);
        return { takenPorts, ...(problem && { problem }) };
      }),
    );
    this.#lastApply = Promise.allSettled([applied]);
    return applied;
  }

  stats(signal: AbortSignal): Promise<ProxyStats> {
    return this.#attempt(signal, (deadline) => this.#call('/stats', responses.stats, deadline));
  }

  takeAccessLog(signal: AbortSignal): Promise<AccessLogChunk> {
    return this.#attempt(signal, async (deadline) => {
      const response = await this.#send('POST', '/access-log', deadline);
      const body = await buffer(response);
      if (response.statusCode !== 200)
        throw new Error(`unexpected response to /access-log (status ${response.statusCode})`);
      return parseAccessLog(body);
    });
  }

  async countRequests(addresses: readonly string[], signal: AbortSignal): Promise<number> {
    const counts = await this.#attempt(signal, (deadline) => this.#call('/in-flight', responses.inFlight, deadline));
    return [...new Set(addresses)].reduce((sum, address) => sum + (counts[address] ?? 0), 0);
  }

  /** Leaves out what this host's nginx cannot serve. The code of 0.2.0 would ignore policies, and so serve protected routes openly. */
  #supported(state: ProxyState, isCurrent: boolean): { served: ProxyState; problem?: Message } {
    const { passthroughs, proxyProtocolPorts, ...rest } = state;
    if (isCurrent) {
      const lacksModule = passthroughs !== undefined && !existsSync(join(this.#directory, 'stream-module.so'));
      return { served: state, ...(lacksModule && { problem: msg('proxy.no-stream-module') }) };
    }
    const routes = state.routes.map((route) => (route.policies ? skipRoute(route, 'the proxy is out of date') : route));
    const isAffected =
      (passthroughs ?? proxyProtocolPorts ?? state.trustedProxies ?? state.routes.find(({ policies }) => policies)) !==
      undefined;
    return { served: { ...rest, routes }, ...(isAffected && { problem: msg('proxy.outdated') }) };
  }

  async #load(state: ProxyState, loadedDigest: string, signal: AbortSignal): Promise<void> {
    const content = encodeState(state, MAX_STATE_BYTES - DIGEST_BYTES);
    if (Buffer.byteLength(content) > MAX_STATE_BYTES - DIGEST_BYTES)
      throw new ShoalError('too-large', msg('proxy.state-too-large', { limitMib: MAX_STATE_BYTES / 2 ** 20 }));
    const digest = createHash('sha256').update(content).digest('hex');
    const text = `{"digest":"${digest}",${content.slice(1)}`;
    if (loadedDigest !== digest) await this.#call('/state', responses.state, signal, text);
    if (loadedDigest === digest && this.#savedDigest === digest) return;
    // nginx loads this file when it starts, so it gets only a state that nginx has accepted.
    this.#savedDigest = undefined;
    await writePrivateFile(join(this.#directory, 'state.json'), text);
    this.#savedDigest = digest;
  }

  /** Reloads nginx if its listeners must change. Returns the ports left out, since one that cannot be bound fails a whole reload. */
  async #listen(state: ProxyState, loaded: ListenerConfig, signal: AbortSignal): Promise<number[]> {
    const isLoaded = (config: ListenerConfig, status: Partial<ListenerConfig> = loaded) =>
      config.listeners === status.listeners && config.stream === (status.stream ?? '');
    const wanted = listenersOf(state);
    if (isLoaded(formatListeners(state, wanted, this.#hasIpv6 ?? true, loaded))) return [];

    const masterPid = await this.#masterPid();
    const host = await readHostSockets(masterPid);
    this.#hasIpv6 = host.hasIpv6;
    const bound = parseListeners(loaded.listeners + loaded.stream);
    const taken = wanted.filter((each) => !bound.some((other) => isSameListener(each, other)) && !canBind(each, host));
    const removed = bound.filter((each) => !wanted.some((other) => isSameListener(each, other)));
    const config = formatListeners(
      state,
      wanted.filter((each) => !taken.includes(each)),
      host.hasIpv6,
      loaded,
    );
    const isReloaded = async () => {
      const status = await this.#call('/status', responses.status, signal);
      if (status.isReloading === true || !isLoaded(config, status)) return false;
      // The old workers release their ports a little later. Until then, these would look taken.
      const { listeningPorts } = await readHostSockets(masterPid);
      return !removed.some(({ port }) => listeningPorts.has(port));
    };
    if (!isLoaded(config)) {
      try {
        await this.#writeConfig(config);
        process.kill(masterPid, 'SIGHUP');
        while (!(await isReloaded())) await delay(RELOAD_POLL_MS, undefined, { signal });
      } catch (error) {
        // nginx must be able to restart, also if it has refused this configuration.
        await this.#writeConfig(loaded);
        // A slow reload may have read both versions. nginx would then hold ports that it does not report, and they would look taken.
        process.kill(masterPid, 'SIGHUP');
        throw error;
      }
    }
    return taken.map(({ port }) => port);
  }

  async #writeConfig({ listeners, stream }: ListenerConfig): Promise<void> {
    await writePrivateFile(join(this.#directory, 'stream.conf'), stream);
    await writePrivateFile(join(this.#directory, 'listeners.conf'), listeners);
  }

  async #masterPid(): Promise<number> {
    const pid = Number(await readFile(join(this.#directory, 'nginx.pid'), 'utf8'));
    // A signal to process 0 would go to the agent's own process group.
    if (!(pid > 0)) throw new Error('nginx.pid is empty');
    return pid;
  }

  /** Gives the action a deadline, and reports any failure as not-ready. */
  async #attempt<T>(signal: AbortSignal, action: (deadline: AbortSignal) => Promise<T>): Promise<T> {
    try {
      return await action(AbortSignal.any([signal, deadlineAfter(TIMEOUT_MS)]));
    } catch (error) {
      if (error instanceof ShoalError) throw error;
      const reason = (await readStartError(join(this.#directory, 'start-error'))) ?? messageOfError(error);
      throw new ShoalError('not-ready', msg('proxy.unavailable', { reason }));
    }
  }

  /** Sends a GET, or a PUT if there is a body. */
  async #call<T>(
    path: string,
    schema: { Check(value: unknown): value is T },
    signal: AbortSignal,
    body?: string,
  ): Promise<T> {
    const response = await this.#send(body === undefined ? 'GET' : 'PUT', path, signal, body);
    const text = (await buffer(response)).toString();
    const value: unknown = response.statusCode === 200 ? JSON.parse(text) : undefined;
    if (!schema.Check(value)) throw new Error(`unexpected response to ${path} (status ${response.statusCode})`);
    return value;
  }

  #send(method: string, path: string, signal: AbortSignal, body?: string): Promise<IncomingMessage> {
    const send = () =>
      new Promise<IncomingMessage>((resolve, reject) => {
        const socketPath = join(this.#directory, 'control.sock');
        request({ socketPath, path, method, signal, agent: false }, resolve).on('error', reject).end(body);
      });
    // During a reload, an old worker closes the connections on which no request has arrived yet.
    return send().catch(send);
  }
}

/** Parses what `take` in nginx/access-log.lua returns. */
function parseAccessLog(body: Buffer): AccessLogChunk {
  const batches: AccessLogChunk['batches'][number][] = [];
  const dropped: AccessLogChunk['dropped'][number][] = [];
  let hasMore = false;
  for (let start = 0, end = body.indexOf('\n'); end >= 0; end = body.indexOf('\n', start)) {
    const [first = '', second = '', count] = body.toString('latin1', start, end).split(' ');
    start = end + 1;
    if (first === 'more') hasMore = true;
    else if (first === 'dropped') dropped.push({ routeId: second, count: Number(count) });
    else {
      batches.push({ routeId: first, lines: body.subarray(start, start + Number(second)) });
      start += Number(second);
    }
  }
  return { batches, dropped, hasMore };
}

async function readHostSockets(pid: number): Promise<HostSockets> {
  const directory = `/proc/${pid}/net`;
  return parseHostSockets({
    tcp: await readFile(`${directory}/tcp`, 'utf8'),
    tcp6: (await readIfPresent(`${directory}/tcp6`))?.toString(),
    fibTrie: await readFile(`${directory}/fib_trie`, 'utf8'),
  });
}
