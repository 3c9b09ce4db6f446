/** What routes use of the diagnostics module. */
export interface DiagnosticsApi {
  /** Returns a tar archive of the versions, health, events and service logs of all hosts, with secrets removed. */
  supportBundle(signal: AbortSignal): AsyncIterable<Uint8Array>;
}

/** The contents of `summary.json` in a support bundle. */
export interface BundleSummary {
  readonly createdAt: string;
  /** The name of the host that collected the bundle. */
  readonly collectedBy: string;
  readonly hosts: readonly { readonly name: string; readonly status: string; readonly agentVersion: string }[];
  /** What could not be collected, as English sentences. */
  readonly problems: readonly string[];
}
