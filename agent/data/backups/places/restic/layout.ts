import type { StackId } from '../../../../foundation/catalog/core/stack-id.ts';

/** The paths inside a repository. Users rely on them when they run restic themselves, so they never change. */
export const paths = {
  manifest: '/manifest.json',
  catalog: '/catalog.shoal',
  /** The records of one stack. Only a backup of the whole mesh has `catalog`. */
  definition: '/definition.shoal',
  images: '/images.blobs',
  /** A small file that shows whether a target can be written to. */
  probe: '/probe',
  volume: (stackId: StackId, name: string) => `/volumes/${stackId}/${name}`,
  /** A volume that was stored as one tar archive. restic 0.14 can put a stream only in the root. */
  volumeTar: (stackId: StackId, name: string) => `/${stackId}.${name}.tar`,
  hostPath: (hostName: string, path: string) => `/hosts/${hostName}${path}`,
} as const;

export const isVolumeTar = (path: string): boolean => /^\/[^/]+\.tar$/.test(path);

/** Says which backup of which mesh wrote a restic snapshot. */
export interface Origin {
  readonly meshId: string;
  readonly backupId: string;
}

export const tagsOf = ({ meshId, backupId }: Origin): string[] => [`mesh=${meshId}`, `backup=${backupId}`];

/** Returns undefined for a snapshot that Shoal did not write. */
export function originOf({ tags }: { readonly tags: readonly string[] }): Origin | undefined {
  const [meshId, backupId] = ['mesh=', 'backup='].map((key) =>
    tags.find((tag) => tag.startsWith(key))?.slice(key.length),
  );
  return meshId === undefined || backupId === undefined ? undefined : { meshId, backupId };
}
