import type { Message } from '../../../protocol/messages/message.ts';
import type { ChallengeDnsZone } from './core/inventory.ts';

/** Where the TXT record of a DNS-01 challenge is written. */
export interface ChallengeTarget {
  readonly dnsZone: string;
  /** The name of the TXT record, which starts with `_acme-challenge`. */
  readonly recordName: string;
  /** Why validation may fail. They never prevent an attempt, because the mesh may see another DNS than the CA does. */
  readonly problems: readonly Message[];
}

/** A published TXT value. Disposing of it removes the value, and never rejects. */
export interface PublishedChallenge extends AsyncDisposable {
  /** Names the name servers that still lacked the value when the wait ended. */
  readonly problem?: Message | undefined;
}

/** What the certificates module needs from the DNS zones of the mesh. */
export interface ChallengeDnsZones {
  list(): readonly ChallengeDnsZone[];
  /** Returns undefined if the name is in no DNS zone, and its `_acme-challenge` is not a CNAME into one. */
  locate(name: string): Promise<ChallengeTarget | undefined>;
  /**
   * Adds a TXT value next to any others, and waits up to 90 seconds for every live name server to answer with it.
   * It then waits up to a minute more, until resolvers have forgotten the earlier values.
   *
   * @throws ShoalError if the value cannot be published
   */
  publish(target: ChallengeTarget, value: string, signal: AbortSignal): Promise<PublishedChallenge>;
}
