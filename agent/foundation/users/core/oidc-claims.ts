type Claims = Readonly<Record<string, unknown>>;

/** Leaves space for the suffix that is added to a name that is taken. */
const NAME = /^(?!root-)[a-z0-9][a-z0-9._+@-]{0,89}$/;

const verifiedEmail = ({ email, email_verified }: Claims): string | undefined =>
  typeof email === 'string' && email_verified === true ? email.toLowerCase() : undefined;

/** Checks whether a user of the provider may sign in. */
export const isAdmitted = (claims: Claims, domains: readonly string[]): boolean =>
  domains.some((domain) => domain === '*' || verifiedEmail(claims)?.endsWith(`@${domain}`));

/** Proposes a new user's name. Only a verified address may look like one, because admins add users to teams by name. */
export function proposedName(claims: Claims): string {
  const { preferred_username: preferred } = claims;
  const short = typeof preferred === 'string' ? preferred.toLowerCase().split('@')[0] : undefined;
  return [verifiedEmail(claims), short].find((name) => name !== undefined && NAME.test(name)) ?? 'user';
}
