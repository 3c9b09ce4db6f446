import { addAbortSignal } from 'node:stream';
import { ShoalError } from '../../../protocol/errors.ts';
import { isRepository, parseImageReference, upstreamOf } from '../../../protocol/images/image-reference.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { Container } from '../../../protocol/schemas/foundation/host.ts';
import type { CommitRequest, FileAccess } from '../../../protocol/schemas/inspection/container-files.ts';
import type { AccessServices } from '../../foundation/access/index.ts';
import type { AuditServices } from '../../foundation/audit/index.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { checkHostAvailable } from '../../foundation/hosts/check-host-available.ts';
import type { HostsServices } from '../../foundation/hosts/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { SharedLimit } from '../../foundation/lib/shared-limit.ts';
import type { Blobs } from '../../images/blobs/blobs.ts';
import type { Images } from '../../images/registry/images.ts';
import type { FileContext, FilePath, FilesPlatform } from './api.ts';
import { commitImage } from './commit-image.ts';
import { ContainerStreams, type ContainerStreamsDeps, type StreamRequest } from './container-streams.ts';
import { ContainerTree } from './container-tree.ts';
import { streamError } from './script-client.ts';
import { type SftpChannel, serveSftp } from './sftp/serve-sftp.ts';
import { type AuditAccess, SftpSession } from './sftp/sftp-session.ts';

const REVOCATION_CHECK_MS = 1_000;
const SESSIONS_MAX = 64;
const SESSIONS_PER_ACTOR_MAX = 16;
const COMMIT_TIMEOUT_MS = 60 * 60_000;

export type MeshFilesDeps = ContainerStreamsDeps &
  AccessServices &
  AuditServices &
  HostsServices & { readonly clock: Clock; readonly blobs: Blobs; readonly images: Images };

/** Implements file access on the member that the client talks to. The container's host only relays bytes. */
export class MeshFiles implements FilesPlatform {
  readonly #deps: MeshFilesDeps;
  readonly #streams: ContainerStreams;
  readonly #sessions = new SharedLimit('file-transfers', SESSIONS_MAX, { perUser: SESSIONS_PER_ACTOR_MAX });

  constructor(deps: MeshFilesDeps) {
    this.#deps = deps;
    this.#streams = new ContainerStreams(deps);
  }

  async download(container: string, { path, ...access }: FilePath, context: FileContext) {
    const tree = await this.#openTree(this.#find(container, context), access, context);
    // Once the response has started, it cannot carry the reason for a failure.
    await tree.checkReadable(path);
    const { packFiles } = await import('../../../protocol/inspection/file-archive.ts');
    return packFiles(tree, path);
  }

  async upload(
    container: string,
    { path, ...access }: FilePath,
    file: AsyncIterable<Uint8Array>,
    context: FileContext,
  ) {
    const tree = await this.#openTree(this.#find(container, context), access, context);
    const { unpackFiles } = await import('../../../protocol/inspection/file-archive.ts');
    return unpackFiles(tree, path, file);
  }

  async openSftp(name: string, access: FileAccess, context: FileContext) {
    const container = this.#find(name, context);
    const tree = await this.#openTree(container, access, context);
    return (channel: SftpChannel) => serveSftp(channel, new SftpSession(tree, this.#auditOf(container, context)));
  }

  async commit(name: string, { image, ...access }: CommitRequest, context: FileContext) {
    const { images, blobs, clock } = this.#deps;
    const container = this.#find(name, context);
    const { name: repository = '', tag = 'latest', digest } = parseImageReference(image) ?? {};
    if (!isRepository(repository) || digest !== undefined || upstreamOf(repository) !== undefined) {
      const detail = msg('files.bad-image');
      throw new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: '/image', detail }] });
    }
    const target = { actor: context.actor, address: context.address, repository, tag };
    await images.authorizePush(target, repository);
    const stream = await this.#open(container, { ...access, purpose: 'export' }, context);
    const timeout = () => stream.destroy(new ShoalError('timeout', msg('files.commit-timeout')));
    stream.once('close', clock.after(COMMIT_TIMEOUT_MS, timeout));
    return (onProgress: (sizeBytes: number) => void) =>
      commitImage({ blobs, clock, registry: images.registry }, stream, target, onProgress).catch((error: unknown) =>
        Promise.reject(streamError(error)),
      );
  }

  #find(name: string, { actor }: FileContext): Container {
    const container = this.#deps.hostsApi.container(name);
    if (container === undefined)
      throw new ShoalError('not-found', msg('runtime.container-not-found', { container: name }));
    this.#deps.access.authorize(actor, 'shell.open', { type: 'app', stack: container.stack, app: container.app });
    checkHostAvailable(container);
    return container;
  }

  async #openTree(container: Container, access: FileAccess, context: FileContext): Promise<ContainerTree> {
    const stream = await this.#open(container, { ...access, purpose: 'script' }, context);
    return ContainerTree.connect(stream, this.#deps.clock);
  }

  /** Opens a stream that lasts until the context's signal aborts or its actor loses the permission. */
  async #open({ id, hostId, stack }: Container, request: Omit<StreamRequest, 'containerId'>, context: FileContext) {
    const { clock, credentials, access } = this.#deps;
    const { actor, signal } = context;
    signal.throwIfAborted();
    const tenant = access.tenantOf(actor, stack);
    signal.addEventListener('abort', this.#sessions.take(tenant).release);
    const stream = await this.#streams.open(hostId, { ...request, containerId: id, tenant }, signal);
    const isAllowed = (current: Actor) => access.may(current, 'shell.open', { type: 'stack', stack });
    const stopChecking = clock.every(REVOCATION_CHECK_MS, () => {
      if (credentials.isRevoked(actor, isAllowed)) stream.destroy(new ShoalError('forbidden', msg('files.revoked')));
    });
    return addAbortSignal(signal, stream.once('close', stopChecking));
  }

  #auditOf({ id, stack }: Container, { actor, address }: FileContext): AuditAccess {
    const { audit, access } = this.#deps;
    return (action, paths, running) => {
      const teams = [access.ownerOf('stack', stack) ?? []].flat();
      const details = paths.map((path) => `path=${path}`);
      const attempt = { actor: actor.id, source: address, action, target: `/v1/containers/${id}`, teams, details };
      running.then(
        () => audit.record({ ...attempt, result: 'succeeded' }),
        (error: unknown) => audit.record({ ...attempt, result: 'failed', code: streamError(error).code }),
      );
      return running;
    };
  }
}
