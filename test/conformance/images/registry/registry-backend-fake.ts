import { createHash } from 'node:crypto';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import { compareNames } from '../../../../agent/foundation/lib/core/order.ts';
import type { BlobStore } from '../../../../agent/images/blobs/blob-store/blob-store.ts';
import type {
  PutManifest,
  Referrer,
  RegistryAction,
  RegistryBackend,
  RegistryClient,
  ResolvedManifest,
} from '../../../../agent/images/registry/registry-backend.ts';
import type { RegistryGate } from '../../../../agent/images/registry/registry-gate.ts';
import type { ListPath, UpstreamList } from '../../../../agent/images/registry/upstream/upstream.ts';
import { type Digest, isDigest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { upstreamOf } from '../../../../protocol/images/image-reference.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';

interface Stored extends ResolvedManifest {
  readonly bytes: Uint8Array;
  readonly subject: Digest | undefined;
  readonly artifactType: string | undefined;
  readonly annotations: Readonly<Record<string, string>> | undefined;
}

interface Repository {
  readonly tags: Map<string, Digest>;
  readonly manifests: Map<Digest, Stored>;
}

type Method = keyof RegistryBackend;

/** A fake `RegistryBackend` for a one-host mesh, with fault injection. */
export class FakeRegistryBackend implements RegistryBackend {
  readonly #store: BlobStore;
  readonly #repositories = new Map<string, Repository>();
  readonly #faults = new Map<Method, unknown>();
  readonly #waits = new Set<Method>();
  /** Without a gate, every client is an admin. */
  gate: RegistryGate | undefined;
  /** The quota of a namespace. */
  quotaBytes = Number.POSITIVE_INFINITY;
  /** The calls so far, with the repository of each. */
  readonly calls: { readonly method: Method; readonly repository: string }[] = [];
  /** The `wantBlob` calls whose signal is still active. */
  wanted = 0;
  /** The highest number of concurrent calls. */
  wantedMost = 0;

  constructor(store: BlobStore) {
    this.#store = store;
  }

  async login(username: string, password: string, address: string): Promise<string> {
    return this.gate?.login(username, password, address) ?? password;
  }

  async authenticate(client: RegistryClient): Promise<Actor> {
    return this.gate?.authenticate(client) ?? admin;
  }

  async authorize(client: RegistryClient, action: RegistryAction, name: string) {
    return this.gate?.authorize(client, action, name) ?? { actor: admin, address: client.address, repository: name };
  }

  /** Makes every call of the method fail with this error. Pass undefined to reset. */
  failAt(method: Method, error: unknown): void {
    if (error === undefined) this.#faults.delete(method);
    else this.#faults.set(method, error);
  }

  /** Makes calls of the method hang until their signal is aborted. */
  hangAt(method: Method): void {
    this.#waits.add(method);
  }

  /** Adds content as if the mesh had pulled it from an upstream. */
  addUpstream(repository: string, tag: string, mediaType: string, bytes: Uint8Array): Digest {
    return this.#put({ repository, tag, digest: undefined, mediaType, bytes }).digest;
  }

  async resolve(repository: string, reference: string, signal: AbortSignal): Promise<ResolvedManifest | undefined> {
    await this.#enter('resolve', repository, signal);
    const found = this.#repositories.get(repository);
    return found?.manifests.get(isDigest(reference) ? reference : (found.tags.get(reference) ?? none));
  }

  async manifest(repository: string, digest: Digest, signal: AbortSignal): Promise<Uint8Array> {
    await this.#enter('manifest', repository, signal);
    return this.#manifest(repository, digest).bytes;
  }

  async putManifest(manifest: PutManifest) {
    await this.#enter('putManifest', manifest.repository);
    for (const digest of namedBlobs(manifest.bytes)) {
      const isThere =
        this.#store.stat(digest)?.isComplete === true ||
        this.#repositories.get(manifest.repository)?.manifests.has(digest) === true;
      if (!isThere) throw new ShoalError('blob-unknown', verbatim(`${digest} is not there.`));
    }
    const { digest, subject } = this.#put(manifest);
    return { digest, subject };
  }

  async deleteTag(repository: string, tag: string): Promise<void> {
    await this.#enter('deleteTag', repository);
    if (this.#repositories.get(repository)?.tags.delete(tag) !== true) throw notFound();
  }

  async deleteManifest(repository: string, digest: Digest): Promise<void> {
    await this.#enter('deleteManifest', repository);
    this.#manifest(repository, digest);
    const found = this.#repositories.get(repository);
    found?.manifests.delete(digest);
    for (const [tag, target] of found?.tags ?? []) if (target === digest) found?.tags.delete(tag);
  }

  async tags(repository: string, page: { readonly count: number; readonly last: string | undefined }) {
    await this.#enter('tags', repository);
    const found = this.#repositories.get(repository);
    if (found === undefined) return undefined;
    const { items, hasMore } = pageOf([...found.tags.keys()], page);
    return { tags: items, hasMore };
  }

  async referrers(repository: string, digest: Digest): Promise<readonly Referrer[]> {
    await this.#enter('referrers', repository);
    const manifests = this.#repositories.get(repository)?.manifests.values() ?? [];
    return [...manifests]
      .filter(({ subject }) => subject === digest)
      .map((referrer) =>
        Object.keys(referrer.annotations ?? {}).length > 32
          ? { ...referrer, annotations: undefined, hasMoreAnnotations: true }
          : referrer,
      );
  }

  /** Simulates an upstream that has its own page tokens and no referrers API. */
  async upstreamList(repository: string, path: ListPath, query: string): Promise<UpstreamList> {
    await this.#enter('upstreamList', repository);
    const tags = [...(this.#repositories.get(repository)?.tags.keys() ?? [])];
    if (path !== 'tags/list') throw notFound();
    const at = Number(new URLSearchParams(query).get('token') ?? 0);
    const bytes = Buffer.from(JSON.stringify({ name: 'theirs', tags: tags.slice(at, at + 1) }));
    return { bytes, next: at + 1 < tags.length ? `token=${at + 1}` : undefined };
  }

  async repositories(page: { readonly count: number; readonly last: string | undefined }) {
    await this.#enter('repositories', '');
    const names = [...this.#repositories.keys()];
    const { items, hasMore } = pageOf(names, page);
    return { repositories: items, hasMore };
  }

  async blobSize(repository: string, digest: Digest): Promise<number | undefined> {
    await this.#enter('blobSize', repository);
    const found = this.#store.stat(digest);
    return found?.isComplete === true ? found.sizeBytes : undefined;
  }

  async wantBlob(repository: string, digest: Digest, signal: AbortSignal): Promise<number | undefined> {
    this.wanted++;
    this.wantedMost = Math.max(this.wantedMost, this.wanted);
    signal.addEventListener('abort', () => this.wanted--, { once: true });
    await this.#enter('wantBlob', repository, signal);
    return this.#store.stat(digest)?.sizeBytes;
  }

  async admitUpload(repository: string, sizeBytes: number): Promise<void> {
    await this.#enter('admitUpload', repository);
    if (upstreamOf(repository) !== undefined) throw new ShoalError('forbidden', verbatim('That is another registry.'));
    if (sizeBytes > this.quotaBytes) throw new ShoalError('quota-exceeded', verbatim('The quota is used up.'));
  }

  async uploaded(repository: string): Promise<void> {
    await this.#enter('uploaded', repository);
    this.#repository(repository);
  }

  async #enter(method: Method, repository: string, signal?: AbortSignal): Promise<void> {
    this.calls.push({ method, repository });
    signal?.throwIfAborted();
    if (this.#waits.has(method)) {
      await new Promise((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason), { once: true }));
    }
    if (this.#faults.has(method)) throw this.#faults.get(method);
  }

  #repository(name: string): Repository {
    const found = this.#repositories.get(name) ?? { tags: new Map(), manifests: new Map() };
    this.#repositories.set(name, found);
    return found;
  }

  #manifest(repository: string, digest: Digest): Stored {
    const found = this.#repositories.get(repository)?.manifests.get(digest);
    if (found === undefined) throw notFound();
    return found;
  }

  #put({ repository, tag, digest: given, mediaType, bytes }: PutManifest): Stored {
    const digest = given ?? sha256(bytes);
    const stored: Stored = { digest, mediaType, sizeBytes: bytes.length, bytes, ...referenceOf(bytes) };
    const { manifests, tags } = this.#repository(repository);
    manifests.set(digest, stored);
    if (tag !== undefined) tags.set(tag, digest);
    return stored;
  }
}

const admin: Actor = { id: 'admin', role: 'admin' };
const none = '' as Digest;
const notFound = () => new ShoalError('not-found', verbatim('It is not there.'));

function sha256(bytes: Uint8Array): Digest {
  const digest = `sha256:${createHash('sha256').update(bytes).digest('hex')}`;
  if (isDigest(digest)) return digest;
  throw new Error('a hash is no digest');
}

function pageOf(
  all: readonly string[],
  { count, last }: { readonly count: number; readonly last: string | undefined },
) {
  const rest = all.filter((item) => last === undefined || compareNames(item, last) > 0).sort(compareNames);
  return { items: rest.slice(0, count), hasMore: rest.length > count };
}

function parse(bytes: Uint8Array): Record<string, unknown> {
  try {
    return Object(JSON.parse(new TextDecoder().decode(bytes)));
  } catch {
    throw new ShoalError('invalid-request', verbatim('The manifest is not JSON.'));
  }
}

/** Returns the blobs that must exist. Non-distributable layers and the subject may be missing. */
function namedBlobs(bytes: Uint8Array): Digest[] {
  const { config, layers, manifests } = parse(bytes);
  const descriptors: unknown[] = [config, layers, manifests].flat();
  return descriptors
    .map((descriptor) => Object(descriptor))
    .filter(({ mediaType }) => !String(mediaType).includes('nondistributable'))
    .map(({ digest }) => String(digest))
    .filter(isDigest);
}

/** Without an artifact type, the config's media type is used (image spec, "Guidelines for Artifact Usage"). */
function referenceOf(bytes: Uint8Array): Pick<Stored, 'subject' | 'artifactType' | 'annotations'> {
  const { subject, artifactType, config, annotations } = parse(bytes);
  const digest = String(Object(subject).digest);
  const type: unknown = artifactType ?? Object(config).mediaType;
  return {
    subject: isDigest(digest) ? digest : undefined,
    artifactType: typeof type === 'string' ? type : undefined,
    annotations: annotations === undefined ? undefined : Object(annotations),
  };
}
