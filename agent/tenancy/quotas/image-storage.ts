import { namespaceOf } from '../../../protocol/images/image-reference.ts';
import { type Catalog, catalogViewOf } from '../../foundation/catalog/catalog.ts';
import type { Clock } from '../../foundation/lib/clock.ts';
import { countedBlobs } from '../../images/registry/core/quotas.ts';
import { repositoryIn } from '../../images/registry/core/repository-contents.ts';
import { uniqueSizeBytes } from '../../images/registry/core/sizes.ts';
import { manifestRecords } from '../../images/registry/records.ts';

/** Returns the total size of the images in some namespaces, in bytes. */
export type ImageStorage = (namespaces: readonly string[]) => Promise<number>;

/** Manifests are on disk, so the size of a namespace is cached until it changes, and other work runs between two reads. */
export function createImageStorage(catalog: Catalog, clock: Clock): ImageStorage {
  const sizes = new Map<string, number>();
  catalog.onChange((keys) => {
    for (const key of keys) if (manifestRecords.owns(key)) sizes.delete(namespaceOf(repositoryIn(key)));
  });
  return async (namespaces) => {
    let sumBytes = 0;
    for (const namespace of namespaces) {
      const cachedBytes = sizes.get(namespace);
      const sizeBytes = cachedBytes ?? uniqueSizeBytes(countedBlobs(catalogViewOf(catalog), namespace));
      sumBytes += sizeBytes;
      if (cachedBytes !== undefined || sizeBytes === 0) continue;
      sizes.set(namespace, sizeBytes);
      await new Promise<void>((resolve) => clock.after(0, resolve));
    }
    return sumBytes;
  };
}
