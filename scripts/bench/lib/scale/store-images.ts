import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { dataFiles } from '../../../../agent/daemon/data-dir.ts';
import { formatHlc } from '../../../../agent/foundation/mesh/core/records/hlc.ts';
import { LevelStore } from '../../../../agent/foundation/mesh/level/level-store.ts';
import { storeRecords } from '../../../../agent/foundation/mesh/mesh-disk.ts';
import { Layout } from '../../../../agent/images/blobs/blob-store/layout.ts';
import { encodeMetadata } from '../../../../agent/images/blobs/blob-store/metadata.ts';
import { manifestRecords, tagRecords } from '../../../../agent/images/registry/records.ts';
import type { Digest } from '../../../../protocol/digest.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import type { Descriptor, ManifestRecord, TagRecord } from '../../../../protocol/schemas/images/image.ts';

const IMAGES_PER_REPOSITORY = 100;
const BASE_LAYERS = 4;
const LAYER = 'layer.v1.tar+gzip';

function storeBlob(layout: Layout, text: string, type: string): Descriptor {
  const pieces = createHash('sha256').update(text).digest();
  const digest = `sha256:${pieces.toString('hex')}` as Digest;
  const sizeBytes = text.length;
  mkdirSync(layout.blobFolder(digest), { recursive: true });
  writeFileSync(layout.blob(digest), text);
  writeFileSync(
    layout.metadata(digest),
    encodeMetadata({ sizeBytes, addedAtMs: Date.now(), isPinned: true, isBackup: false, pieces }),
  );
  return { digest, sizeBytes, mediaType: `application/vnd.oci.image.${type}` };
}

/**
 * Writes tagged images into the data directory of a stopped agent. Each of `distinct` contents has its own manifest, config and
 * top layer on shared base layers. Further images repeat these contents in other repositories.
 */
export async function storeImages(dataDir: string, author: HostId, count: number, distinct: number): Promise<void> {
  const layout = new Layout(dataFiles.images(dataDir));
  const base = Array.from({ length: BASE_LAYERS }, (_, index) => storeBlob(layout, `base ${index}`, LAYER));
  const contents = Array.from({ length: distinct }, (_, index) => ({
    ...storeBlob(layout, `manifest ${index}`, 'manifest.v1+json'),
    config: storeBlob(layout, `config ${index}`, 'config.v1+json'),
    layers: [...base, storeBlob(layout, `layer ${index}`, LAYER)],
  }));
  const store = await LevelStore.open(dataFiles.store(dataDir));
  for (let first = 0; first < count; first += IMAGES_PER_REPOSITORY) {
    const repository = `bench/app${first / IMAGES_PER_REPOSITORY}`;
    const pushed = { repository, pushedAt: new Date().toISOString(), pushedBy: 'admin', pushedTo: author };
    const start = first % distinct;
    const records = contents.slice(start, start + IMAGES_PER_REPOSITORY).flatMap((content, counter) => {
      const manifest: ManifestRecord = { ...pushed, ...content, manifests: [], platform: 'linux/amd64' };
      const tag: TagRecord = { ...pushed, tag: `build-${counter}`, digest: content.digest, history: [] };
      const version = { hlc: formatHlc({ ms: Date.now(), counter, author }), author, deleted: false, ancestors: [] };
      return [
        { ...version, key: manifestRecords.key(repository, content.digest), value: JSON.stringify(manifest) },
        { ...version, key: tagRecords.key(repository, tag.tag), value: JSON.stringify(tag) },
      ];
    });
    await storeRecords(store, records);
  }
  await store.close();
}
