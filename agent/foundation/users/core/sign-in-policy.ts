import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { SignInPolicy } from '../../../../protocol/schemas/foundation/second-factor.ts';
import { signInPolicyRecord } from '../../access/records.ts';
import { accept, type CatalogView, type DecideContext, timestamp, type Verdict } from '../../catalog/core/verdict.ts';

/** Returns the sign-in policy as the API shows it. */
export function signInPolicyOf(view: CatalogView): SignInPolicy {
  const { isSecondFactorRequired = false, sso } = view.get(signInPolicyRecord.key()) ?? {};
  return { isSecondFactorRequired, ...(sso && { ssoMaxAgeMs: sso.maxAgeMs }) };
}

/** Changes the settings that the command contains. */
export function setSignInPolicy(
  command: CommandOf<'sign-in-policy.set'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const key = signInPolicyRecord.key();
  const { isSecondFactorRequired, ssoMaxAgeMs: maxAgeMs } = { ...signInPolicyOf(view), ...command };
  const since = view.get(key)?.sso?.since ?? timestamp(context);
  return accept({}, { key, value: { isSecondFactorRequired, ...(maxAgeMs ? { sso: { maxAgeMs, since } } : {}) } });
}
