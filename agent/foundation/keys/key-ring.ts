import Type from 'typebox';
import { Check } from 'typebox/value';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { MeshKeyId, MeshKeyRecord, meshKeyLimits } from '../../../protocol/schemas/foundation/mesh-key.ts';
import { keyIdOf, type SecretCipher } from '../catalog/secret-cipher.ts';
import type { MeshView } from '../hosts/mesh-view.ts';
import { membersOf, queryAllHosts } from '../hosts/query-all-hosts.ts';
import type { Clock } from '../lib/clock.ts';
import type { Folder, OpenFolder } from '../lib/folder.ts';
import { KeyedQueue } from '../lib/keyed-queue.ts';
import type { Log } from '../lib/log.ts';
import type { Calls } from '../mesh/calls.ts';
import { decodeJson, encodeJson } from '../mesh/codec/json.ts';
import { defineCall, noBody } from '../mesh/define-call.ts';
import { isExcluded } from './core/rotation.ts';

const CALL_MS = 3_000;
const PEERS_PER_FETCH = 3;
const WAITING_WRITES_MAX = 16;

export const KEYS_FOLDER = 'keys';

export const MeshKey = Type.Object({ record: MeshKeyRecord, hex: Type.String({ pattern: '^[0-9a-f]{64}$' }) });
export type MeshKey = Type.Static<typeof MeshKey>;

const isKey = (value: unknown) => Check(MeshKey, value) && keyIdOf(Buffer.from(value.hex, 'hex')) === value.record.id;
const decodeKey = (bytes: Uint8Array) => decodeJson<MeshKey>(bytes, isKey, 'mesh key');
const keyCodec = { encode: (key: MeshKey) => encodeJson(key), decode: decodeKey };

const getCall = defineCall('keys.get', { request: MeshKeyId, response: keyCodec, timeoutMs: CALL_MS });
const checkCall = defineCall('keys.check', { request: MeshKeyId, response: MeshKeyId, timeoutMs: CALL_MS });
const putCall = defineCall('keys.put', { request: keyCodec, response: noBody, timeoutMs: CALL_MS });

export interface KeyRingDeps {
  readonly calls: Calls;
  readonly view: MeshView;
  readonly cipher: SecretCipher;
  readonly openFolder: OpenFolder;
  readonly clock: Clock;
  readonly log: Log;
}

/** Keeps the rotated mesh keys on this host's disk, and exchanges them with current members. */
export class KeyRing {
  readonly #deps: KeyRingDeps;
  readonly #folder: Folder;
  readonly #keys = new Map<string, MeshKey>();
  readonly #writes = new KeyedQueue(WAITING_WRITES_MAX);

  constructor(deps: KeyRingDeps) {
    this.#deps = deps;
    this.#folder = deps.openFolder(KEYS_FOLDER);
    deps.calls.serve(getCall, (id, { from }) => this.#keyFor(from, id));
    deps.calls.serve(checkCall, (id, { from }) => this.#keyFor(from, id).record.id);
    deps.calls.serve(putCall, (key) => this.store(key));
  }

  async load(): Promise<void> {
    for (const { name, sizeBytes } of await this.#folder.list()) {
      try {
        this.#add(decodeKey(await this.#folder.read(name, 0, Math.min(sizeBytes, limits.recordBytes))));
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
        // The error is not logged, because it may quote the file.
        this.#deps.log.warn({ name }, 'cannot read a mesh key, so it will be fetched from another member');
      }
    }
  }

  all(): readonly MeshKey[] {
    return [...this.#keys.values()];
  }

  store(key: MeshKey): Promise<void> {
    const { id } = key.record;
    return this.#writes.run(id, async () => {
      if (this.#keys.has(id)) return;
      if (this.#keys.size >= meshKeyLimits.keys)
        throw new ShoalError('conflict', msg('trust.too-many-keys', { max: meshKeyLimits.keys }));
      await this.#folder.put(id, encodeJson(key));
      this.#add(key);
    });
  }

  /** Sends a key to all reachable members. @throws ShoalError not-replicated if no other member stored it */
  async share(id: string): Promise<void> {
    const { view, calls } = this.#deps;
    const { responses } = await queryAllHosts(membersOf(view), async (hostId) => {
      if (hostId !== calls.hostId) await calls.call(hostId, putCall, this.#keyFor(hostId, id));
    });
    if (responses.length < 2) throw new ShoalError('not-replicated', msg('trust.key-not-shared'));
  }

  /** Asks a few members for a key, unless this host has it. Returns whether it has the key afterwards. */
  async fetch(id: string): Promise<boolean> {
    const { view, calls, clock } = this.#deps;
    const peers = view.aliveIds().filter((hostId) => hostId !== calls.hostId);
    for (let asked = 0; asked < PEERS_PER_FETCH && !this.#keys.has(id); asked++) {
      const [peer] = peers.splice(Math.floor(clock.random() * peers.length), 1);
      if (peer === undefined) break;
      try {
        await this.store(await calls.call(peer, getCall, id));
      } catch (error) {
        if (!(error instanceof ShoalError)) throw error;
      }
    }
    return this.#keys.has(id);
  }

  /** Returns the names of the members that do not confirm that they have a key. */
  async hostsWithout(id: string): Promise<string[]> {
    const { view, calls } = this.#deps;
    const { responses } = await queryAllHosts(membersOf(view), (hostId) => calls.call(hostId, checkCall, id));
    const holders = new Set(responses.map(({ hostId }) => hostId));
    return view
      .memberIds()
      .flatMap((hostId) => (holders.has(hostId) ? [] : view.nameOf(hostId)))
      .sort();
  }

  #keyFor(hostId: HostId, id: string): MeshKey {
    const key = this.#keys.get(id);
    if (key === undefined) throw new ShoalError('not-ready', msg('trust.key-missing'));
    if (!this.#deps.view.isMember(hostId) || isExcluded(key.record, hostId))
      throw new ShoalError('forbidden', msg('hosts.not-ready-evicted'));
    return key;
  }

  #add(key: MeshKey): void {
    this.#keys.set(key.record.id, key);
    this.#deps.cipher.add(Buffer.from(key.hex, 'hex'));
  }
}
