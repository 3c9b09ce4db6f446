import { type ReadonlySignal, signal } from '@preact/signals';
import { useEffect, useState } from 'preact/hooks';
import {
  type ApiItem,
  type ApiRequest,
  type ApiResponse,
  buildRequest,
  type CallRoute,
  type ListRoute,
  type RouteName,
  type UntypedRequest,
} from '../../protocol/api-client.ts';
import type { Problem } from '../../protocol/schemas/foundation/common.ts';
import { call } from '../api/client.ts';
import { type DeltaRoute, type ListSnapshot, listAll, syncList } from '../api/pages.ts';
import { problemOf } from '../api/problem.ts';
import { onChange, type Topic } from './changes.ts';
import { reuse, reuseOne } from './reuse.ts';

/** The latest result of loading something from the API. */
export interface ResourceState<T> {
  readonly value: T | undefined;
  /** Why the last attempt failed. The previous value is kept. */
  readonly problem: Problem | undefined;
}

/** The minimum time between reloads. Change notifications can arrive 20 times per second. */
const RELOAD_INTERVAL_MS = 200;
/** After a load, wait this many times its duration, so that loading takes at most a quarter of the time. */
const IDLE_FACTOR = 3;
/** The minimum delay after a failed load. */
const RETRY_MS = 3_000;
/** The cache size. Unused resources stay cached, so that going back to a screen shows its data immediately. */
const CACHE_SIZE_MAX = 40;

type Loader<T> = (signal: AbortSignal, previous: T | undefined) => Promise<T>;

/** A cached API response. While a component uses it, it is reloaded whenever one of its topics changes. */
class Resource<T> {
  readonly #result = signal<ResourceState<T>>({ value: undefined, problem: undefined });
  readonly #loader: Loader<T>;
  readonly #topics: ReadonlySet<Topic>;
  #readers = 0;
  #stop: (() => void) | undefined;
  #abort: AbortController | undefined;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isStale = true;
  /** The earliest time of the next load, on the monotonic clock. */
  #nextMs = 0;

  constructor(topics: readonly Topic[], loader: Loader<T>) {
    this.#topics = new Set(topics);
    this.#loader = loader;
  }

  get result(): ReadonlySignal<ResourceState<T>> {
    return this.#result;
  }

  get isIdle(): boolean {
    return this.#readers === 0;
  }

  /** Keeps the resource up to date until the returned function is called. */
  acquire(): () => void {
    this.#readers += 1;
    if (this.#readers === 1) this.#start();
    return () => {
      this.#readers -= 1;
      if (this.#readers === 0) this.#end();
    };
  }

  /** Schedules a reload. */
  refresh(): void {
    this.#isStale = true;
    if (this.#readers === 0 || this.#abort !== undefined) return;
    this.#timer ??= setTimeout(() => void this.#load(), Math.max(0, this.#nextMs - performance.now()));
  }

  #start(): void {
    this.#stop = onChange((topics) => {
      if ([...this.#topics].some((topic) => topics.has(topic))) this.refresh();
    });
    this.#nextMs = 0;
    this.refresh();
  }

  #end(): void {
    this.#stop?.();
    this.#stop = undefined;
    clearTimeout(this.#timer);
    this.#timer = undefined;
    this.#abort?.abort();
    this.#abort = undefined;
  }

  async #load(): Promise<void> {
    this.#timer = undefined;
    this.#isStale = false;
    const abort = new AbortController();
    this.#abort = abort;
    const startMs = performance.now();
    const { value: previous } = this.#result.peek();
    try {
      const value = await this.#loader(abort.signal, previous);
      if (abort.signal.aborted) return;
      if (value !== previous || this.#result.peek().problem !== undefined)
        this.#result.value = { value, problem: undefined };
    } catch (error) {
      if (abort.signal.aborted) return;
      const problem = problemOf(error);
      this.#result.value = { value: previous, problem };
      this.#isStale ||= problem.retryable;
    }
    this.#abort = undefined;
    const delayMs = this.#result.peek().problem === undefined ? RELOAD_INTERVAL_MS : RETRY_MS;
    this.#nextMs = performance.now() + Math.max(delayMs, IDLE_FACTOR * (performance.now() - startMs));
    if (this.#isStale) this.refresh();
  }
}

/** The cache, least recently used first. The key starts with the route name, and determines the value's type. */
const resources = new Map<string, Resource<unknown>>();

function resourceOf<T>(key: string, make: () => Resource<T>): Resource<T> {
  const known = (resources.get(key) as Resource<T> | undefined) ?? make();
  resources.delete(key);
  resources.set(key, known as Resource<unknown>);
  for (const [oldKey, { isIdle }] of resources) {
    if (resources.size <= CACHE_SIZE_MAX) break;
    if (isIdle && oldKey !== key) resources.delete(oldKey);
  }
  return known;
}

/** Clears the cache, because the next user may have fewer permissions. */
export function clearCache(): void {
  resources.clear();
}

interface ReloadOptions {
  /** The resource is reloaded when one of these topics changes. */
  readonly topics?: readonly Topic[];
  /** The resource is also reloaded at this interval while the tab is visible. Use it for data without change notifications. */
  readonly pollMs?: number;
}

const cacheKey = (name: RouteName, kind: string, ...requests: readonly UntypedRequest[]): string =>
  [name, kind, ...requests.map((request) => buildRequest(name, request).path)].join(' ');

/** Loads one response, and keeps it up to date while the component is mounted. */
export function useItem<N extends CallRoute>(
  name: N,
  options: ApiRequest<N> & ReloadOptions,
): ResourceState<ApiResponse<N>> {
  return useResource(cacheKey(name, 'item', options), options, async (signal, previous) =>
    reuseOne(previous, await load(name, options, signal)),
  );
}

/** Loads all pages of a list, and keeps it up to date while the component is mounted. `keyOf` identifies an item across reloads. */
export function useList<N extends ListRoute>(
  name: N,
  options: ApiRequest<N> & ReloadOptions & { readonly keyOf: (item: ApiItem<N>) => string },
): ResourceState<readonly ApiItem<N>[]> {
  return useResource(cacheKey(name, 'list', options), options, async (signal, previous) =>
    reuse(previous, await listAll(name, options, signal), options.keyOf),
  );
}

/** Works like `useList`, but reloads only the changes. It is for long lists that change often. */
export function useSyncedList<N extends DeltaRoute>(
  name: N,
  topics: readonly Topic[],
): ResourceState<readonly ApiItem<N>[]> {
  // The cached resource keeps the first loader that it was given, and with it this variable.
  let snapshot: ListSnapshot<ApiItem<N>> | undefined;
  return useResource(cacheKey(name, 'synced'), { topics }, async (signal, previous) => {
    const next = await syncList(name, snapshot, signal);
    snapshot = { ...next, items: reuse(previous, next.items, ({ id }) => id) };
    return snapshot.items;
  });
}

/** Loads several requests to one route as one resource. A failed request gives undefined. It is an error only if all of them fail. */
export function useEach<N extends CallRoute>(
  name: N,
  requests: readonly ApiRequest<N>[],
  options: ReloadOptions,
): ResourceState<readonly (ApiResponse<N> | undefined)[]> {
  return useResource(cacheKey(name, 'each', ...requests), options, async (signal) => {
    const results = await Promise.allSettled(requests.map((request) => load(name, request, signal)));
    const failed = results.find((result) => result.status === 'rejected');
    if (failed !== undefined && results.every(({ status }) => status === 'rejected')) throw failed.reason;
    return results.map((result) => (result.status === 'fulfilled' ? result.value : undefined));
  });
}

/** Loads a response once, bypassing the cache. Forms use it, so that their initial values do not change while the user types. */
export const useOnce = <N extends CallRoute>(name: N, request: ApiRequest<N>): ResourceState<ApiResponse<N>> =>
  useAsync(cacheKey(name, 'once', request), (signal) => load(name, request, signal));

/** Runs a loader on mount, and again whenever the key changes. */
export function useAsync<T>(key: string, loader: (signal: AbortSignal) => Promise<T>): ResourceState<T> {
  const [result, setResult] = useState<ResourceState<T>>({ value: undefined, problem: undefined });
  useEffect(() => {
    const abort = new AbortController();
    loader(abort.signal)
      .then((value) => abort.signal.aborted || setResult({ value, problem: undefined }))
      .catch((error: unknown) => {
        if (!abort.signal.aborted) setResult({ value: undefined, problem: problemOf(error) });
      });
    return () => abort.abort();
  }, [key]);
  return result;
}

const load = <N extends CallRoute>(name: N, request: ApiRequest<N>, signal: AbortSignal): Promise<ApiResponse<N>> =>
  call(name, { ...request, signal });

/** Loads and caches anything. `key` starts with the route that `refresh` names, and a space. */
export function useResource<T>(
  key: string,
  { topics = [], pollMs }: ReloadOptions,
  loader: Loader<T>,
): ResourceState<T> {
  const resource = resourceOf(key, () => new Resource(topics, loader));
  useEffect(() => resource.acquire(), [resource]);
  useEffect(() => {
    if (pollMs === undefined) return;
    const timer = setInterval(() => !document.hidden && resource.refresh(), pollMs);
    return () => clearInterval(timer);
  }, [resource, pollMs]);
  return resource.result.value;
}

/** Reloads the cached resources of a route. Call it after changing them, so that the screen updates immediately. */
export function refresh(name: RouteName): void {
  for (const [key, resource] of resources) if (key.startsWith(`${name} `)) resource.refresh();
}
