import type { Digest } from '../../../../protocol/digest.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { namespaceOf } from '../../../../protocol/images/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import { projectOfStack } from '../../../foundation/catalog/core/stack-id.ts';
import type { Archive } from '../../../foundation/lib/archive-file.ts';
import type { SizedBlob } from '../../../images/blobs/replication/replication.ts';
import { mayPull } from '../../../images/registry/core/image-access.ts';
import { receiveBlob } from '../../../images/registry/receive-image.ts';
import { manifestRecords, tagRecords } from '../../../images/registry/records.ts';
import type { Upload } from './api.ts';
import type { PortableStack } from './core/portable-stack.ts';
import type { TransferDeps } from './deps.ts';

type Image = PortableStack['images'][number];

/** Pushes the images of an upload as a registry client would, with the rights and the quota of the uploader. */
export class UploadedImages {
  readonly #deps: TransferDeps;
  readonly #upload: Upload;
  /** The images that this mesh lacks. */
  readonly #wanted: readonly Image[];
  /** A file can have any number of blobs, so each must be quick to look up. */
  readonly #blobsOf: ReadonlyMap<Image, ReadonlySet<Digest>>;
  readonly #received = new Set<Digest>();

  constructor(deps: TransferDeps, upload: Upload, images: readonly Image[]) {
    this.#deps = deps;
    this.#upload = upload;
    this.#wanted = images.filter(
      ({ repository, digest }) =>
        !mayPull(upload.actor, repository, deps.records) || !deps.records.get(manifestRecords.key(repository, digest)),
    );
    this.#blobsOf = new Map(this.#wanted.map((image) => [image, new Set(image.blobs)]));
  }

  /** Other stacks may use a name outside the stack's namespace, such as `nginx`, so the user must accept it. @throws ShoalError */
  async authorize(): Promise<void> {
    const { stack, actor, acceptNeeds } = this.#upload;
    const repositories = repositoriesOf(this.#wanted);
    const names = repositories.filter((name) => namespaceOf(name) !== projectOfStack(this.#deps.records, stack));
    if (names.length > 0 && !acceptNeeds) throw new ShoalError('conflict', msg('backups.needs', { names }));
    for (const repository of repositories) await this.#deps.images.pushes.permit(actor, repository);
  }

  /** Stores a blob if an image needs it. Garbage collection frees it unless `push` follows. */
  async receive({ digest, sizeBytes }: SizedBlob, content: Archive): Promise<void> {
    const { blobs, images } = this.#deps;
    const repositories = repositoriesOf(this.#wanted.filter((image) => this.#blobsOf.get(image)?.has(digest)));
    if (repositories.length === 0 || this.#received.has(digest)) return;
    for (const repository of repositories) await images.registry.admitUpload(repository, sizeBytes);
    await receiveBlob(blobs, { digest, sizeBytes }, content);
    for (const repository of repositories) await images.registry.uploaded(repository, digest, sizeBytes);
    this.#received.add(digest);
  }

  /** Lists the repositories of the images that the file does not have completely. */
  missing(): string[] {
    const isMissing = ({ digest, blobs }: Image) => [digest, ...blobs].some((each) => !this.#received.has(each));
    return repositoriesOf(this.#wanted.filter(isMissing));
  }

  /** Records the images, and adds their removal to `undo`. It never moves a tag. */
  async push(undo: AsyncDisposableStack): Promise<void> {
    const { blobs, images, records, log } = this.#deps;
    const missing = this.missing();
    for (const { repository, digest, mediaType, tag } of this.#wanted) {
      if (missing.includes(repository) || records.get(manifestRecords.key(repository, digest))) continue;
      const caller = await images.pushes.permit(this.#upload.actor, repository);
      const bytes = await blobs.readAll(digest, limits.manifestBytes);
      const freeTag = tag && records.get(tagRecords.key(repository, tag)) ? undefined : tag;
      await images.registry.putManifest({ repository, digest, mediaType, bytes, tag: freeTag }, caller);
      undo.defer(() =>
        images.registry
          .deleteManifest(repository, digest, { ...caller, actor: { id: caller.actor.id, role: 'admin' } })
          .catch((error: unknown) => log.warn({ repository, error }, 'could not delete the image of a failed upload')),
      );
    }
  }
}

const repositoriesOf = (images: readonly Image[]): string[] => [...new Set(images.map(({ repository }) => repository))];
