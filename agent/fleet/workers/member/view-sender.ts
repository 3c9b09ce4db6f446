import { createHash } from 'node:crypto';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Liveness } from '../../../../protocol/schemas/foundation/host.ts';
import { catalogViewOf } from '../../../foundation/catalog/catalog.ts';
import { skippingView, UNREADABLE_MARK } from '../../../foundation/catalog/core/reading.ts';
import type { KeyPrefix } from '../../../foundation/catalog/core/record-kind.ts';
import type { CatalogServices } from '../../../foundation/catalog/index.ts';
import { operationRecords } from '../../../foundation/catalog/records.ts';
import { SecretCipher } from '../../../foundation/catalog/secret-cipher.ts';
import { memberRecords } from '../../../foundation/hosts/records.ts';
import { type UplinkCandidatesDeps, uplinkCandidates } from '../../../foundation/hosts/uplink-candidates.ts';
import { Emitter } from '../../../foundation/lib/emitter.ts';
import type { Log } from '../../../foundation/lib/log.ts';
import {
  entryKey,
  parseEntryKey,
  type ViewDifference,
  type ViewEntry,
} from '../../../foundation/mesh/core/merged-view.ts';
import { formatHlc } from '../../../foundation/mesh/core/records/hlc.ts';
import type { MeshServices } from '../../../foundation/mesh/index.ts';
import { notConnected } from '../../../foundation/mesh/worker/relay.ts';
import type { HostEntry, StatusEntry } from '../../../foundation/mesh/worker/worker-mesh.ts';
import { type ScopeSource, scopeOf } from '../core/scope.ts';
import { workerView } from '../core/view.ts';
import type { ViewRecord } from '../core/view-part.ts';
import { viewCall } from '../uplink-calls.ts';

export type ViewSenderDeps = UplinkCandidatesDeps &
  Pick<MeshServices, 'mesh'> &
  Pick<CatalogServices, 'catalog' | 'calls' | 'cipher'> & { readonly log: Log };

/** An entry before its secrets are encrypted. It is sent again when `value`, or the stamp of a catalog record, changes. */
type Source = ViewRecord & { readonly stamp: string };

const PAGE_LENGTH = 512 * 1024;
const STATUS_STAMPS: Readonly<Record<Liveness, string>> = { dead: '0', left: '1', suspect: '2', alive: '3' };
const digests = new WeakMap<object, string>();

function digestOf(value: object): string {
  const digest = digests.get(value) ?? createHash('sha256').update(JSON.stringify(value)).digest('base64');
  digests.set(value, digest);
  return digest;
}

/** Keeps one worker's view up to date during one session. It computes the view again only after something that it read has changed. */
export class ViewSender {
  readonly session: string;
  /** A difference may not have arrived, so the session must end. */
  readonly failed = new Emitter();
  readonly #deps: ViewSenderDeps;
  readonly #worker: HostId;
  readonly #cipher: SecretCipher;
  /** The fingerprint of each entry that the worker has. */
  #sent = new Map<string, string>();
  /** What the last computation has read: catalog keys and prefixes, and host ids. Undefined if the view is out of date. */
  #read: Set<string> | undefined;
  #sending = Promise.resolve();
  #next: Promise<void> | undefined;

  constructor(deps: ViewSenderDeps, worker: HostId, session: string, key: Uint8Array) {
    this.#deps = deps;
    this.#worker = worker;
    this.session = session;
    this.#cipher = new SecretCipher(key);
  }

  /** Marks the view as out of date if it has read one of these, or in any case. Returns whether it is out of date. */
  invalidate(changed?: readonly string[]): boolean {
    if (changed === undefined || changed.some((each) => this.#read?.has(each))) this.#read = undefined;
    return this.#read === undefined;
  }

  /** Resolves when the worker has the current view. */
  flush(): Promise<void> {
    if (this.#read !== undefined) return this.#sending;
    const send = () => {
      this.#next = undefined;
      this.#sending = this.#send();
      return this.#sending;
    };
    this.#next ??= this.#sending.then(send, send);
    return this.#next;
  }

  async #send(): Promise<void> {
    const unreadable = new Set<string>();
    const sources = this.#compute(unreadable);
    // A record may be missing only because the one that refers to it is unreadable.
    const sent = new Map(unreadable.size > 0 ? this.#sent : []);
    const changed = sources.flatMap((source) => {
      const fingerprint = `${source.key.startsWith('catalog/') ? source.stamp : ''} ${digestOf(source.value)}`;
      const before = this.#sent.get(source.key);
      const entry = fingerprint === before ? undefined : this.#seal(source);
      const held = entry ? fingerprint : before;
      if (held !== undefined) sent.set(source.key, held);
      return entry ?? [];
    });
    const removed = [...this.#sent.keys()].flatMap((key) => (sent.has(key) ? [] : { key, stamp: this.#stampOf(key) }));
    this.#sent = sent;
    try {
      if (changed.length + removed.length > 0) await this.#deliver({ changed, removed });
    } catch (cause) {
      this.#deps.log.debug({ error: cause, worker: this.#worker }, 'cannot send a worker its view');
      this.failed.emit();
      throw notConnected();
    }
  }

  async #deliver({ changed, removed }: ViewDifference): Promise<void> {
    const { session } = this;
    let page = [] as ViewEntry[];
    let length = 0;
    for (const entry of changed) {
      if (length > PAGE_LENGTH) {
        await this.#deps.calls.call(this.#worker, viewCall, { session, changed: page, removed: [], isLast: false });
        [page, length] = [[], 0];
      }
      page.push(entry);
      length += entry.key.length + entry.stamp.length + entry.value.length;
    }
    await this.#deps.calls.call(this.#worker, viewCall, {
      session,
      changed: page,
      removed: [...removed],
      isLast: true,
    });
  }

  /** The worker is told which of its records are unreadable, so that it waits for them as a member does. */
  #compute(unreadable: Set<string>): Source[] {
    const { view, mesh, calls } = this.#deps;
    const read = new Set<string>();
    const { records, hosts } = workerView(scopeOf(this.#recording(read, unreadable), this.#worker));
    const sources: Source[] = [];
    const noStamp = formatHlc({ ms: 0, counter: 0, author: calls.hostId });
    for (const record of records.values()) {
      const key = entryKey('catalog', record.key);
      sources.push({ ...record, key, stamp: this.#stampOf(key) || noStamp });
      if (!memberRecords.owns(record.key)) continue;
      const hostId = record.key.slice(memberRecords.prefix().length) as HostId;
      const { status = 'dead', incarnation = 0 } = view.host(hostId) ?? {};
      // This member says nothing about a host that it has not seen since it started.
      if (incarnation === 0 || hostId === this.#worker) continue;
      const value: StatusEntry = { status, incarnation };
      sources.push({ key: entryKey('status', hostId), stamp: STATUS_STAMPS[status], value });
    }
    for (const record of unreadable.difference(records)) {
      const key = entryKey('catalog', record);
      sources.push({ key, stamp: this.#stampOf(key) || noStamp, value: JSON.parse(UNREADABLE_MARK) });
    }
    for (const [hostId, record] of hosts) {
      const { incarnation = 0, sequence = 0 } = mesh.state.hosts.get(hostId)?.signed ?? {};
      const stamp = [incarnation, sequence].map((number) => String(number).padStart(16, '0')).join('-');
      sources.push({ key: entryKey('host', hostId), stamp, value: { record, incarnation } satisfies HostEntry });
    }
    for (const { hostId, addresses } of uplinkCandidates(this.#deps, this.#worker))
      sources.push({ key: entryKey('peer', hostId), stamp: '', value: addresses });
    this.#read = read;
    return sources;
  }

  #recording(read: Set<string>, unreadable: Set<string>): ScopeSource {
    const { view } = this.#deps;
    const catalog = skippingView(catalogViewOf(this.#deps.catalog), (key) => unreadable.add(key));
    const noted = <Name extends string>(name: Name): Name => {
      read.add(name);
      return name;
    };
    const underPrefix = <T>(prefix: KeyPrefix<T>): KeyPrefix<T> => {
      read.add(prefix.slice(0, prefix.lastIndexOf('/') + 1));
      return prefix;
    };
    return {
      catalog: {
        get: (key) => catalog.get(noted(key)),
        list: (prefix) => catalog.list(underPrefix(prefix)),
        listReadable: (prefix) => catalog.listReadable(underPrefix(prefix)),
        keys: (prefix) => this.#deps.catalog.keys(underPrefix(prefix)),
        runningOperations: () => {
          underPrefix(operationRecords.prefix());
          return this.#deps.catalog.runningOperations();
        },
      },
      hosts: { hostIds: () => view.hostIds(), recordOf: (hostId) => view.recordOf(noted(hostId)) },
    };
  }

  #stampOf(key: string): string {
    const { kind, id } = parseEntryKey(key);
    const { mesh, catalog } = this.#deps;
    return (kind === 'catalog' ? mesh.state.catalog.records.stampOf(catalog.stackNames.keyById(id)) : undefined) ?? '';
  }

  /** A secret that this member cannot decrypt yet is left out, so that the rest of the view still arrives. */
  #seal({ key, stamp, value, seal }: Source): ViewEntry | undefined {
    const { cipher, log } = this.#deps;
    try {
      const sealed = seal?.((encrypted, purpose) => this.#cipher.encrypt(cipher.decrypt(encrypted, purpose), purpose));
      return { key, stamp, value: JSON.stringify(sealed ?? value) };
    } catch (error) {
      log.warn({ error, key, worker: this.#worker }, 'cannot encrypt a record for a worker');
      return undefined;
    }
  }
}

/** Returns catalog keys and all of their prefixes, as `invalidate` takes them. */
export const withPrefixes = (keys: readonly string[]): string[] => [
  ...new Set(keys.flatMap((key) => [key, ...[...key.matchAll(/\//g)].map(({ index }) => key.slice(0, index + 1))])),
];
