import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import type { Api } from '../../client/api.ts';
import type { TokenFlags } from '../../flags/join-token.ts';
import type { Session } from '../../session.ts';

export type TokenType = 'personal' | 'robot' | 'session' | 'invitation' | 'join';

/** The flags of `shoal token create`. */
export interface CreateFlags extends Partial<TokenFlags> {
  readonly type?: 'personal' | 'robot' | 'join';
  readonly team?: string;
  readonly role?: TeamRole;
  readonly meshRole?: 'guest' | 'admin';
  readonly registryOnly?: boolean;
  readonly out?: string;
}

/** A token of any type, as a row of `shoal token ls`. */
export interface TokenRow {
  /** The token as the API returns it. */
  readonly item: object;
  readonly id: string;
  readonly type: TokenType;
  readonly state: string;
  readonly name?: string | undefined;
  readonly user?: string | undefined;
  readonly meshRole?: string | undefined;
  readonly owner?: string | undefined;
  readonly role?: string | undefined;
  readonly expiresAt?: string | undefined;
}

export type TokenFilter = (token: Pick<TokenRow, 'type' | 'user'>) => boolean;

/** The token types that one collection of the API holds. */
export interface TokenFamily {
  readonly types: readonly TokenType[];
  list(api: Api): Promise<TokenRow[]>;
  /** Prints the tokens that match a filter, with the columns that only this family has. */
  print(session: Session, isShown: TokenFilter): Promise<void>;
  /** Returns the sentence that the user confirms before a token is revoked. */
  consequence(id: string): string;
  revoke(session: Session, id: string): Promise<void>;
}
