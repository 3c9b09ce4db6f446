import type { FloatingAddresses } from '../../../../protocol/schemas/traffic/floating.ts';

/** What the HTTP API uses of floating addresses. */
export interface FloatingApi {
  /** Returns the range and the addresses in use. If there are any, it asks all hosts what they hold. */
  floatingAddresses(): Promise<FloatingAddresses>;
}
