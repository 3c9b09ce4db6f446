import type { CreateVolume } from './engine.ts';

const LABEL = 'shoal.directory';

/** Describes a Docker volume that stands for a directory of the host. Removing the volume leaves the directory as it is. */
export const directoryVolume = (name: string, directory: string): CreateVolume => ({
  name,
  labels: { [LABEL]: directory },
  options: { type: 'none', o: 'bind', device: directory },
});

/** Returns the directory that a volume stands for, if Shoal has created it for one. */
export const directoryOf = (labels: Readonly<Record<string, string>> | null): string | undefined => labels?.[LABEL];
