import { type ErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import type { Message } from '../../../../protocol/messages/message.ts';
import type { NameChange, ZoneEntry } from './core/plan-changes.ts';

/** A provider with its decrypted secret. Never log or store it. */
export type ProviderAccess = Rfc2136Access | { readonly type: 'cloudflare'; readonly secret: string };

export interface Rfc2136Access {
  readonly type: 'rfc2136';
  readonly server: string;
  readonly keyName: string;
  readonly algorithm: string;
  readonly secret: string;
}

/** The provider's zone that contains a Shoal zone. It may be a parent, such as example.com for apps.example.com. */
export interface ProviderZone {
  /** The name or id by which the provider knows it. */
  readonly id: string;
  /** Its records, except the NS records of its apex. It is never a partial list. */
  readonly entries: readonly ZoneEntry[];
}

/**
 * The code is `conflict` if the provider has refused these changes, and may accept others. Any other code concerns the whole zone.
 * The message never contains the secret.
 */
export class ProviderError extends ShoalError {
  /** How long the provider wants no requests. */
  readonly retryAfterMs: number;

  constructor(code: ErrorCode, message: Message, retryAfterMs = 0) {
    super(code, message);
    this.retryAfterMs = retryAfterMs;
  }
}

/** Reads and changes the records of zones that another service answers for. Both methods throw a ProviderError. */
export interface DnsProvider<Access = ProviderAccess> {
  read(access: Access, zone: string, signal: AbortSignal): Promise<ProviderZone>;
  /** Applies the changes in one transaction, together with the proofs of ownership. */
  apply(access: Access, zone: ProviderZone, changes: readonly NameChange[], signal: AbortSignal): Promise<void>;
}
