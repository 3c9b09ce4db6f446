import { addAbortSignal, Readable } from 'node:stream';
import Type from 'typebox';
import { ShoalError } from '../../../../protocol/errors.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { Recording } from '../../../../protocol/schemas/inspection/recording.ts';
import { ShellIdSchema } from '../../../../protocol/schemas/inspection/shell.ts';
import type { AccessControl } from '../../../foundation/access/access-control.ts';
import type { Actor } from '../../../foundation/catalog/core/permission.ts';
import type { MeshView } from '../../../foundation/hosts/mesh-view.ts';
import { hostsThatRan, type MissingHost, queryAllHosts } from '../../../foundation/hosts/query-all-hosts.ts';
import type { Calls } from '../../../foundation/mesh/calls.ts';
import { defineCall, defineStream, NoFields, QUERY_MS } from '../../../foundation/mesh/define-call.ts';
import type { RecordingPlatform } from '../api.ts';
import type { Recordings } from './recordings.ts';

const Removal = Type.Object({ id: ShellIdSchema, actor: Type.String({ maxLength: 128 }) });
const List = Type.Array(Recording, { maxItems: 2 * limits.recordings });
const listCall = defineCall('recording.list', {
  request: NoFields,
  response: List,
  timeoutMs: QUERY_MS,
  toWorkers: true,
});
const removeCall = defineCall('recording.remove', {
  request: Removal,
  response: NoFields,
  timeoutMs: 5_000,
  toWorkers: true,
});
const readStream = defineStream('recording.read', {
  request: Type.Object({ id: ShellIdSchema }),
  timeoutMs: 5_000,
  toWorkers: true,
});

export interface MeshRecordingsDeps {
  readonly access: AccessControl;
  readonly calls: Calls;
  readonly own: Recordings;
  readonly view: Pick<MeshView, 'hosts' | 'hasRun' | 'isWorker'>;
}

/** Lists, reads and deletes recordings across the mesh. Each host stores its own, so each request queries the hosts. */
export class MeshRecordings implements RecordingPlatform {
  readonly #deps: MeshRecordingsDeps;

  constructor(deps: MeshRecordingsDeps) {
    this.#deps = deps;
    const { calls, own } = deps;
    calls.serve(listCall, async () => [...(await own.list())]);
    calls.serve(removeCall, ({ id, actor }) => own.remove(id, actor).then(() => ({})));
    calls.serveStream(readStream, async ({ id }) => {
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
    const { view, calls } = this.#deps;
    const { responses, missing } = await queryAllHosts(hostsThatRan(view, {}), (hostId) =>
      calls.call(hostId, listCall, {}),
    );
    // Members come first, so that a worker cannot take the id of their recordings.
    const items = responses
      .toSorted((a, b) => Number(view.isWorker(a.hostId)) - Number(view.isWorker(b.hostId)))
      .flatMap(({ hostId, response }) =>
        response.filter((recording) => recording.hostId === hostId && view.hasRun(hostId, recording)),
      )
      .filter(({ stack, app }) => this.#deps.access.may(actor, 'recording.read', { type: 'app', stack, app }));
    return { items, missing };
  }

  async read(id: string, actor: Actor, signal: AbortSignal): Promise<AsyncIterable<Uint8Array>> {
    const { calls, own } = this.#deps;
    const { hostId } = await this.#find(id, actor, 'recording.read');
    if (hostId === calls.hostId) return own.read(id);
    const stream = await calls.open(hostId, readStream, { id }, signal);
    stream.on('error', () => {}).end();
    return addAbortSignal(signal, stream);
  }

  async remove(id: string, actor: Actor): Promise<void> {
    const { hostId } = await this.#find(id, actor, 'recording.delete');
    await this.#deps.calls.call(hostId, removeCall, { id, actor: actor.id });
  }

  async #find(id: string, actor: Actor, action: 'recording.read' | 'recording.delete'): Promise<Recording> {
    const { items, missing } = await this.list(actor);
    const found = items.find((recording) => recording.id === id);
    if (found === undefined) {
      if (missing.length === 0) throw new ShoalError('not-found', msg('terminal.recording-not-found', { id }));
      const hosts = missing.map(({ hostName }) => hostName);
      throw new ShoalError('host-unreachable', msg('terminal.recording-unreachable', { id, hosts }));
    }
    this.#deps.access.authorize(actor, action, { type: 'app', stack: found.stack, app: found.app });
    return found;
  }
}
