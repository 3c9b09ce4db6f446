import type { Digest } from '../../../protocol/digest.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { checkSignature } from '../../../protocol/fleet/minisign.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import { type ReleaseArchive, type ReleaseSignature, releaseLimits } from '../../../protocol/schemas/fleet/release.ts';
import type { CommandContext } from '../../foundation/catalog/api.ts';
import { catalogViewOf } from '../../foundation/catalog/catalog.ts';
import { skippingView } from '../../foundation/catalog/core/reading.ts';
import type { CatalogServices } from '../../foundation/catalog/index.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import type { PrivateBlobs } from '../../images/blobs/private-blobs.ts';
import { archivesOf } from './core/decisions.ts';
import { isTrusted } from './core/trust.ts';
import type { Chunks, Installation } from './installation.ts';
import { archiveRecords, releaseKeyRecord } from './records.ts';

export interface ReleaseStoreDeps extends Pick<CatalogServices, 'catalog' | 'runner'> {
  readonly privateBlobs: PrivateBlobs;
  readonly installation: Installation;
  readonly agentVersion: string;
  readonly clock: Clock;
}

export const digestOf = (sha256: string) => `sha256:${sha256}` as Digest;

/** Stores release archives as replicated blobs, and reads them back. */
export class ReleaseStore {
  readonly #deps: ReleaseStoreDeps;
  #kept: ReadonlyMap<Digest, number> | undefined;

  constructor(deps: ReleaseStoreDeps) {
    this.#deps = deps;
    deps.catalog.onChange((keys) => {
      if (keys.some(archiveRecords.owns)) this.#kept = undefined;
    });
  }

  /** Returns the sizes of the uploaded archives. It is the same map until they change. */
  keptBlobs(): ReadonlyMap<Digest, number> {
    this.#kept ??= new Map(
      archivesOf(catalogViewOf(this.#deps.catalog)).map(({ sha256, sizeBytes }) => [digestOf(sha256), sizeBytes]),
    );
    return this.#kept;
  }

  uploaded(): ReleaseArchive[] {
    return archivesOf(skippingView(catalogViewOf(this.#deps.catalog)));
  }

  pinnedKey(): string | undefined {
    return this.#deps.catalog.get(releaseKeyRecord.key())?.value.publicKey;
  }

  /** Returns the command that marks the listed archives as signed. @throws ShoalError unless the pinned key signed the list */
  verify({ checksums, signature }: ReleaseSignature): CommandOf<'release.verify'> {
    const signedBy = this.pinnedKey();
    if (signedBy === undefined) throw new ShoalError('conflict', msg('releases.no-key'));
    const result = checkSignature(signedBy, checksums, signature);
    if (result === 'other-signer') throw new ShoalError('conflict', msg('releases.other-signer'));
    if (result === 'invalid') throw new ShoalError('invalid-request', msg('releases.invalid-signature'));
    const listed = new Set(checksums.match(/^[0-9a-f]{64}(?= )/gm));
    const archives = this.uploaded().flatMap(({ sha256 }) => (listed.has(sha256) ? sha256 : []));
    return { kind: 'release.verify', archives, signedBy };
  }

  /** Returns one trusted archive per platform for the version that this host runs. Its own file comes first. */
  async archives(): Promise<Omit<ReleaseArchive, 'createdAt'>[]> {
    const { installation, agentVersion } = this.#deps;
    const { release } = installation;
    const own = await installation.archive();
    const trusted = this.uploaded().filter((archive) => isTrusted(archive, this.pinnedKey()));
    const all = [
      ...(release === undefined || own === undefined ? [] : [{ ...release, ...own }]),
      ...trusted.filter(({ id }) => id === release?.id),
      ...trusted.filter(({ version }) => version === agentVersion),
    ];
    return all.filter((archive) => archive === all.find(({ platform }) => platform === archive.platform));
  }

  /** Returns an archive's content, which is fetched from other hosts if necessary. @throws ShoalError not-found */
  async open(
    sha256: string,
    signal = new AbortController().signal,
    sizeBytes = this.#deps.catalog.get(archiveRecords.key(sha256))?.value.sizeBytes,
  ): Promise<Chunks> {
    const { installation, privateBlobs } = this.#deps;
    if ((await installation.archive())?.sha256 === sha256) return installation.openArchive();
    if (sizeBytes === undefined) throw new ShoalError('not-found', msg('releases.not-found', { release: sha256 }));
    return privateBlobs.open({ digest: digestOf(sha256), sizeBytes }, signal);
  }

  /** Verifies, replicates and records an archive. The caller has checked the permission. */
  async add(sha256: string, content: Chunks, context: CommandContext): Promise<ReleaseArchive> {
    const { privateBlobs, installation, runner, clock } = this.#deps;
    using blob = await privateBlobs.write(limited(content));
    if (blob.digest !== digestOf(sha256)) throw new ShoalError('invalid-request', msg('releases.wrong-checksum'));
    const manifest = await installation.inspect(await privateBlobs.open(blob, context.signal));
    if (manifest === undefined) throw new ShoalError('invalid-request', msg('releases.invalid-archive'));
    // A failed replication deletes the blob, which must not happen to an archive that is already recorded.
    if (!this.uploaded().some((each) => each.sha256 === sha256)) await privateBlobs.replicate(blob, context.signal);
    const archive = {
      ...manifest,
      sha256,
      sizeBytes: blob.sizeBytes,
      createdAt: new Date(clock.nowMs()).toISOString(),
    };
    await runner.run({ kind: 'release.add', archive }, context);
    return archive;
  }
}

async function* limited(content: Chunks): Chunks {
  const maxBytes = releaseLimits.archiveBytes;
  let sizeBytes = 0;
  for await (const chunk of content) {
    sizeBytes += chunk.length;
    if (sizeBytes > maxBytes) throw new ShoalError('too-large', msg('releases.too-large', { maxBytes }));
    yield chunk;
  }
}
