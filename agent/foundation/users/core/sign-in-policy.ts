import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { SignInPolicy } from '../../../../protocol/schemas/foundation/second-factor.ts';
import { signInPolicyRecord } from '../../access/records.ts';
import { accept, type CatalogView, type Verdict } from '../../catalog/core/verdict.ts';

/** Returns the sign-in policy. */
export function signInPolicyOf(view: CatalogView): SignInPolicy {
  return view.get(signInPolicyRecord.key()) ?? { isSecondFactorRequired: false };
}

/** Changes the settings that the command contains. */
export function setSignInPolicy(command: CommandOf<'sign-in-policy.set'>, view: CatalogView): Verdict {
  const { isSecondFactorRequired, ssoMaxAgeMs } = { ...signInPolicyOf(view), ...command };
  const value = { isSecondFactorRequired, ...(ssoMaxAgeMs ? { ssoMaxAgeMs } : {}) };
  return accept({}, { key: signInPolicyRecord.key(), value });
}
