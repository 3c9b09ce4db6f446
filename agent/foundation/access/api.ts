import type { Authenticator } from '../http/auth.ts';
import type { AccessControl } from './access-control.ts';

/** What routes use of the access module. */
export interface AccessApi extends Authenticator {
  readonly access: AccessControl;
}
