import type { HostId, ReservationId } from '../../../protocol/ids.ts';
import type { AwardResult } from './core/ledger.ts';
import type { Ask, Award, Bid } from './core/types.ts';

/** The calls that an auction makes to hosts. The `runtime` module implements them. */
export interface AuctionCalls {
  /** Requests a bid. The host reserves what it offers. */
  ask(hostId: HostId, ask: Ask): Promise<Bid>;
  /** Requests a bid without a reservation, for a dry run. */
  quote(hostId: HostId, ask: Ask, signal?: AbortSignal): Promise<Bid>;
  award(hostId: HostId, award: Award): Promise<AwardResult>;
  release(hostId: HostId, reservationId: ReservationId): Promise<void>;
}
