import type { HostId } from '../../../../../protocol/ids.ts';

/** A host's record in wire format. The payload is a `HostRecord` as JSON, signed with the host's key. */
export interface SignedHostRecord {
  readonly hostId: HostId;
  /** Increases at every start of the host's agent. */
  readonly incarnation: number;
  /** Increases with every change within an incarnation. */
  readonly sequence: number;
  readonly payload: Uint8Array;
  readonly signature: Uint8Array;
}
