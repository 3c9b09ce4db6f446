import type { TeamRole } from '../../../../protocol/schemas/tenancy/team.ts';
import type { Api } from '../../client/api.ts';
import type { TokenFlags } from '../../flags/join-token.ts';
import type { Session } from '../../session.ts';

export type TokenType = 'personal' | 'robot' | 'session' | 'mesh' | 'join';

/** The flags of `shoal token create`. */
export interface CreateFlags extends Partial<TokenFlags> {
  readonly type?: Exclude<TokenType, 'session'>;
  readonly team?: string;
  readonly role?: TeamRole;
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
  readonly owner?: string | undefined;
  readonly role?: string | undefined;
  readonly expiresAt?: string | undefined;
}

/** The token types that one collection of the API holds. */
export interface TokenFamily {
  readonly types: readonly TokenType[];
  /** `name` is empty if none was given. */
  create(session: Session, flags: CreateFlags, name: string): Promise<void>;
  list(api: Api): Promise<TokenRow[]>;
  /** Prints the tokens of some types, with the columns that only this family has. */
  print(session: Session, types: readonly TokenType[]): Promise<void>;
  /** Returns the sentence that the user confirms before a token is revoked. */
  consequence(id: string): string;
  revoke(session: Session, id: string): Promise<void>;
}
