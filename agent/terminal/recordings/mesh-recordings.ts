import { addAbortSignal, Readable } from 'node:stream';
import Type from 'typebox';
import { Compile } from 'typebox/compile';
import { ShoalError } from '../../../protocol/errors.ts';
import type { HostId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { Recording } from '../../../protocol/schemas/recording.ts';
import { ShellIdSchema } from '../../../protocol/schemas/shell.ts';
import type { AccessControl } from '../../access/access-control.ts';
import type { Actor } from '../../catalog/core/permission.ts';
import { decodeJson, encodeJson } from '../../catalog/record-body.ts';
import type { HostLoss } from '../../hosts/host-loss.ts';
import type { MeshView } from '../../hosts/mesh-view.ts';
import { type MissingHost, queryAllHosts } from '../../hosts/query-all-hosts.ts';
import type { Transport } from '../../mesh/transport.ts';
import type { RecordingPlatform } from '../api.ts';
import type { Recordings } from './recordings.ts';

/** A host that does not respond within this time is listed as missing. */
const LIST_TIMEOUT_MS = 1_500;
const CALL_TIMEOUT_MS = 5_000;
const READ = 'recording.read';

const ReadRequest = Type.Object({ id: ShellIdSchema });
const Removal = Type.Object({ id: ShellIdSchema, actor: Type.String({ maxLength: 128 }) });
const [readRequest, removal, list] = [
  Compile(ReadRequest),
  Compile(Removal),
  Compile(Type.Array(Recording, { maxItems: 2 * limits.recordings })),
];

export interface MeshRecordingsDeps {
  readonly access: AccessControl;
  readonly transport: Transport;
  readonly own: Recordings;
  readonly view: Pick<MeshView, 'hosts'>;
  readonly losses: Pick<HostLoss, 'watch'>;
}

/** Lists, reads and deletes recordings across the mesh. Each host stores its own, so each request queries the hosts. */
export class MeshRecordings implements RecordingPlatform {
  readonly #deps: MeshRecordingsDeps;

  constructor(deps: MeshRecordingsDeps) {
    this.#deps = deps;
    const { transport, own } = deps;
    transport.handle('recording.list', async () => encodeJson(await own.list()));
    transport.handle('recording.remove', async (_from, body) => {
      const { id, actor } = decodeJson<Type.Static<typeof Removal>>(body, (v) => removal.Check(v), 'removal');
      await own.remove(id, actor);
      return encodeJson({});
    });
    transport.handleStream(READ, async (_from, header) => {
      const { id } = decodeJson<Type.Static<typeof ReadRequest>>(header, (v) => readRequest.Check(v), 'recording');
      const chunks = await own.read(id);
      return (stream) => {
        stream.resume();
        Readable.from(chunks)
          .on('error', (error) => stream.destroy(error))
          .pipe(stream);
      };
    });
  }

  async list(
    actor: Actor,
  ): Promise<{ readonly items: readonly Recording[]; readonly missing: readonly MissingHost[] }> {
    this.#deps.access.authorize(actor, 'recording.read', { type: 'app' });
    const { responses, missing } = await queryAllHosts(this.#deps.view, (hostId) => this.#listOf(hostId));
    const items = responses
      .flatMap(({ hostId, response }) => response.filter((recording) => recording.hostId === hostId))
      .filter(({ group, app }) => this.#deps.access.may(actor, 'recording.read', { type: 'app', group, app }));
    return { items, missing };
  }

  async read(id: string, actor: Actor, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const { transport, own, losses } = this.#deps;
    const { hostId } = await this.#find(id, actor, 'recording.read');
    if (hostId === transport.hostId) return own.read(id);
    const stream = await transport.openStream(hostId, READ, encodeJson({ id }), { timeoutMs: CALL_TIMEOUT_MS, signal });
    const unwatch = losses.watch(hostId, (error) => stream.destroy(error));
    stream.on('error', () => {}).once('close', unwatch);
    stream.end();
    return addAbortSignal(signal, stream);
  }

  async remove(id: string, actor: Actor): Promise<void> {
    const { transport, own } = this.#deps;
    const { hostId } = await this.#find(id, actor, 'recording.delete');
    if (hostId === transport.hostId) await own.remove(id, actor.id);
    else
      await transport.call(hostId, 'recording.remove', encodeJson({ id, actor: actor.id }), {
        timeoutMs: CALL_TIMEOUT_MS,
      });
  }

  async #find(id: string, actor: Actor, action: 'recording.read' | 'recording.delete'): Promise<Recording> {
    const { items, missing } = await this.list(actor);
    const found = items.find((recording) => recording.id === id);
    if (found === undefined) {
      if (missing.length === 0) throw new ShoalError('not-found', msg('terminal.recording-not-found', { id }));
      const hosts = missing.map(({ hostName }) => hostName);
      throw new ShoalError('host-unreachable', msg('terminal.recording-unreachable', { id, hosts }));
    }
    this.#deps.access.authorize(actor, action, { type: 'app', group: found.group, app: found.app });
    return found;
  }

  async #listOf(hostId: HostId): Promise<readonly Recording[]> {
    const { transport, own } = this.#deps;
    if (hostId === transport.hostId) return own.list();
    const body = await transport.call(hostId, 'recording.list', encodeJson({}), { timeoutMs: LIST_TIMEOUT_MS });
    return decodeJson<Recording[]>(body, (value) => list.Check(value), 'recordings');
  }
}
