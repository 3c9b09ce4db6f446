import { createHash } from 'node:crypto';
import { appendFileSync, existsSync } from 'node:fs';
import { readFile, rm } from 'node:fs/promises';
import { Agent, type IncomingMessage, request } from 'node:http';
import { join } from 'node:path';
import { buffer, text as readText } from 'node:stream/consumers';
import { setTimeout as delay } from 'node:timers/promises';
import type { Static, TSchema } from 'typebox';
import { messageOfError, ShoalError } from '../../../protocol/errors.ts';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { readIfPresent, writePrivateFile } from '../../foundation/lib/local-files.ts';
import { readStartError } from '../../foundation/lib/start-error.ts';
import { validatorOf } from '../../foundation/lib/validator-of.ts';
import { encodeState, replacedRoutes } from './core/encode-state.ts';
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
import type { AccessLogChunk, PathBatch, ProxyState, ProxyStats, UnitActivity } from './core/proxy-state.ts';
import { parseAccessLog, responses } from './nginx-responses.ts';
import type { Applied, HttpProxy } from './proxy.ts';

/** The largest body that the control socket accepts (nginx/nginx.conf). */
const MAX_STATE_BYTES = 16 * 2 ** 20;
/** The room for the digest in that body. */
const DIGEST_BYTES = 128;
const TIMEOUT_MS = 10_000;
const RELOAD_POLL_MS = 20;
/** These calls reuse a connection. Others must reach a current worker after a reload. */
const FREQUENT_PATH = /^\/(routes|stats|access-log)/;
/** Updates are folded into a whole state after this size or time. */
const FOLD_AFTER = { sizeBytes: 2 ** 20, delayMs: 30_000 };

/** A state that nginx has, with the updates that have led to it. */
interface Loaded {
  readonly state: ProxyState;
  readonly digest: string;
  readonly result: Applied;
  readonly updates?: { readonly sizeBytes: number; readonly sinceMs: number };
}

const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex');

/** Controls the nginx that bin/shoal-ingress runs, through the socket and the files in its runtime directory. */
export class NginxProxy implements HttpProxy {
  readonly #directory: string;
  readonly #connections = new Agent({ keepAlive: true, timeout: 5_000 });
  #savedDigest: string | undefined;
  #loaded: Loaded | undefined;
  /** The listeners of that state. nginx drops those that it cannot bind when it restarts. */
  #listeners: string | undefined;
  /** The last counters. nginx sends them again only if they have changed. */
  #counters: Pick<ProxyStats, 'routes'> & { readonly version: string } = { version: '', routes: [] };
  #hasIpv6: boolean | undefined;
  #lastApply: Promise<unknown> = Promise.resolve();

  constructor(directory: string) {
    this.#directory = directory;
  }

  apply(state: ProxyState, signal: AbortSignal): Promise<Applied> {
    const applied = this.#lastApply.then(() =>
      this.#attempt(signal, async (deadline) => {
        const before = this.#loaded;
        this.#loaded = undefined;
        // Whatever keeps nginx from taking an update, it then gets the whole state.
        this.#loaded = before && (await this.#update(before, state, deadline).catch(() => undefined));
        if (this.#loaded !== undefined) return this.#loaded.result;
        const { digest, listeners, stream } = await this.#call('/status', responses.status, deadline);
        const problem = this.#problemWith(state);
        const loadedDigest = await this.#load(state, digest, deadline);
        const bindable = problem === undefined ? state : { ...state, passthroughs: [] };
        const takenPorts = await this.#listen(bindable, { listeners, stream }, deadline);
        this.#loaded = { state, digest: loadedDigest, result: { takenPorts, ...(problem && { problem }) } };
        return this.#loaded.result;
      }),
    );
    this.#lastApply = Promise.allSettled([applied]);
    return applied;
  }

  stats(signal: AbortSignal): Promise<ProxyStats> {
    return this.#attempt(signal, async (deadline) => {
      const known = this.#counters;
      const { version, ...stats } = await this.#call(`/stats?version=${known.version}`, responses.stats, deadline);
      if (version === known.version) return { ...stats, routes: known.routes };
      this.#counters = { version, routes: stats.routes };
      return stats;
    });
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

  takePaths(signal: AbortSignal): Promise<readonly PathBatch[]> {
    return this.#attempt(signal, (deadline) => this.#call('/paths', responses.paths, deadline, '', 'POST'));
  }

  activityOf(unit: string, signal: AbortSignal): Promise<UnitActivity> {
    return this.#attempt(signal, (deadline) => this.#call('/activity', responses.activity, deadline, unit, 'POST'));
  }

  takeWanted(signal: AbortSignal): Promise<readonly string[]> {
    return this.#attempt(signal, (deadline) => this.#call('/wanted', responses.wanted, deadline, '', 'POST'));
  }

  async countRequests(addresses: readonly string[], signal: AbortSignal): Promise<number> {
    const counts = await this.#attempt(signal, (deadline) => this.#call('/in-flight', responses.inFlight, deadline));
    return [...new Set(addresses)].reduce((sum, address) => sum + (counts[address] ?? 0), 0);
  }

  /** Sends only the routes that have changed. Resolves to undefined, or rejects, if that is not enough. */
  async #update(before: Loaded, state: ProxyState, signal: AbortSignal): Promise<Loaded | undefined> {
    const routes = state === before.state ? [] : replacedRoutes(before.state, state);
    const { sizeBytes = 0, sinceMs = performance.now() } = before.updates ?? {};
    if (routes === undefined || performance.now() - sinceMs > FOLD_AFTER.delayMs) return undefined;
    if (routes.length === 0) {
      if (before.result.takenPorts.length > 0 || before.result.problem !== undefined) return undefined;
      const { digest, listeners, stream } = await this.#call('/status', responses.status, signal);
      return digest === before.digest && listeners + stream === this.#listeners ? before : undefined;
    }
    const digest = digestOf(before.digest + JSON.stringify(routes));
    const line = `${JSON.stringify({ after: before.digest, digest, routes })}\n`;
    const updates = { sizeBytes: sizeBytes + Buffer.byteLength(line), sinceMs };
    if (updates.sizeBytes > FOLD_AFTER.sizeBytes) return undefined;
    this.#savedDigest = undefined;
    await this.#call('/routes', responses.state, signal, line);
    // The directory is in memory, so the write does not block.
    appendFileSync(join(this.#directory, 'updates.jsonl'), line, { mode: 0o600 });
    return { ...before, state, digest, updates };
  }

  #problemWith({ passthroughs }: ProxyState): Message | undefined {
    const lacksModule = passthroughs !== undefined && !existsSync(join(this.#directory, 'stream-module.so'));
    return lacksModule ? msg('proxy.no-stream-module') : undefined;
  }

  async #load(state: ProxyState, loadedDigest: string, signal: AbortSignal): Promise<string> {
    const content = encodeState(state, MAX_STATE_BYTES - DIGEST_BYTES);
    if (Buffer.byteLength(content) > MAX_STATE_BYTES - DIGEST_BYTES)
      throw new ShoalError('too-large', msg('proxy.state-too-large', { limitMib: MAX_STATE_BYTES / 2 ** 20 }));
    const digest = digestOf(content);
    const text = `{"digest":"${digest}",${content.slice(1)}`;
    if (loadedDigest !== digest) await this.#call('/state', responses.state, signal, text);
    if (loadedDigest === digest && this.#savedDigest === digest) return digest;
    // nginx loads this file when it starts, so it gets only a state that nginx has accepted.
    this.#savedDigest = undefined;
    await writePrivateFile(join(this.#directory, 'state.json'), text);
    await rm(join(this.#directory, 'updates.jsonl'), { force: true });
    this.#savedDigest = digest;
    return digest;
  }

  /** Reloads nginx if its listeners must change. Returns the ports left out, since one that cannot be bound fails a whole reload. */
  async #listen(state: ProxyState, loaded: ListenerConfig, signal: AbortSignal): Promise<number[]> {
    const isLoaded = (config: ListenerConfig, status = loaded) =>
      config.listeners === status.listeners && config.stream === status.stream;
    const wanted = listenersOf(state);
    this.#listeners = loaded.listeners + loaded.stream;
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
    this.#listeners = config.listeners + config.stream;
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
    const late = new AbortController();
    const timer = setTimeout(() => late.abort(), TIMEOUT_MS).unref();
    try {
      return await action(AbortSignal.any([signal, late.signal]));
    } catch (error) {
      if (error instanceof ShoalError) throw error;
      const reason = (await readStartError(join(this.#directory, 'start-error'))) ?? messageOfError(error);
      throw new ShoalError('not-ready', msg('proxy.unavailable', { reason }));
    } finally {
      clearTimeout(timer);
    }
  }

  /** By default, sends a GET, or a PUT if there is a body. */
  async #call<S extends TSchema>(
    path: string,
    schema: S,
    signal: AbortSignal,
    body?: string,
    method = body === undefined ? 'GET' : 'PUT',
  ): Promise<Static<S>> {
    const response = await this.#send(method, path, signal, body);
    const text = await readText(response);
    const value: unknown = response.statusCode === 200 ? JSON.parse(text) : undefined;
    if (!validatorOf(schema).Check(value))
      throw new Error(`unexpected response to ${path} (status ${response.statusCode})`);
    return value;
  }

  #send(method: string, path: string, signal: AbortSignal, body?: string): Promise<IncomingMessage> {
    const agent = FREQUENT_PATH.test(path) && this.#connections;
    const send = () =>
      new Promise<IncomingMessage>((resolve, reject) => {
        const socketPath = join(this.#directory, 'control.sock');
        request({ socketPath, path, method, signal, agent }, resolve).on('error', reject).end(body);
      });
    // During a reload, an old worker closes the connections on which no request has arrived yet.
    return send().catch(send);
  }
}

async function readHostSockets(pid: number): Promise<HostSockets> {
  const directory = `/proc/${pid}/net`;
  return parseHostSockets({
    tcp: await readFile(`${directory}/tcp`, 'utf8'),
    tcp6: (await readIfPresent(`${directory}/tcp6`))?.toString(),
    fibTrie: await readFile(`${directory}/fib_trie`, 'utf8'),
  });
}
