import type { Credential } from '../../protocol/schemas/credential.ts';
import type { Authenticator } from '../http/auth.ts';

/** What routes use of the access module. */
export interface AccessApi extends Authenticator {
  credentials(): readonly Credential[];
}
