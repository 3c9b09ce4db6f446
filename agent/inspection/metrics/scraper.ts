/** Fetches the metrics that a container serves. */
export interface Scraper {
  /** Returns the body of a 200 response. It follows no redirect. @throws Error with the reason for any other outcome */
  get(
    target: { readonly address: string; readonly port: number; readonly path: string },
    signal: AbortSignal,
  ): Promise<Uint8Array>;
}
