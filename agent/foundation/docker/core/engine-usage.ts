/** A local image with all its references: the tags first, then the digests. */
export interface ListedImage {
  readonly id: string;
  readonly references: readonly string[];
}

/** The space that Docker reports. A layer that several images share counts only in `layersBytes`. */
export interface EngineUsage {
  readonly layersBytes: number;
  readonly buildCacheBytes: number;
  readonly images: readonly (ListedImage & { readonly uniqueBytes: number; readonly hasContainers: boolean })[];
  readonly containers: readonly {
    readonly engineId: string;
    readonly name: string;
    readonly image: string;
    readonly labels: Readonly<Record<string, string>>;
    readonly isRunning: boolean;
    readonly layerBytes: number;
    readonly volumes: readonly string[];
  }[];
}
