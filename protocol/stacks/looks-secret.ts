import { isRandomVariable } from '../templates/magic-variables.ts';

/** A named value of a stack: a secret, a variable, or an entry of an env file or of a container's environment. */
export interface NamedValue {
  readonly name: string;
  readonly value: string;
  /** True if it is a secret whatever its name is. */
  readonly isSecret?: boolean | undefined;
}

const SECRET_NAME =
  /(^|[_.-])(pass|pw|pwd|keys?|salt|dsn|credentials?|authorization|webhook)([_.-]|$)|password|passwd|passphrase|secret|token|apikey|privatekey/i;
/** Names such as `TOKEN_TTL` and `PASSWORD_FILE` are about a secret, and hold none. */
const ABOUT_SECRET =
  /[_.-](file|path|dir|ttl|timeout|lifetime|expiry|expires?|expiration|length|size|name|header|prefix|type|algorithm|enabled?|host|port|endpoint)$/i;
const SETTING = /^(\d{1,5}[a-z]{0,2}|true|false|yes|no|on|off|null|none|\/[\w./-]*\.\w+|\/run\/secrets\/.*)$/i;
export const URL_WITH_PASSWORD = /^([a-z][\w+.:-]*:\/\/[^/:@\s]*:)([^/\s]+)(@.*)$/is;
/** Frameworks compile the variables with these prefixes into the pages that they serve. */
export const PUBLIC_PREFIXES = ['VITE_', 'NEXT_PUBLIC_', 'REACT_APP_', 'VUE_APP_', 'PUBLIC_'];
const FLAG = /^([01]|true|false)$/i;
const DOUBTFUL_NAME = /(^|_)(auth|pat|jwt|bearer|cookie|private|npm_?rc|netrc)$/i;
const DOUBTFUL_VALUE = /\/\/[^/\s@]{1,512}@|[?&;](password|pwd|token|key|secret)=|PRIVATE KEY-----/i;

/** Checks whether a variable looks like a secret. Most stacks keep theirs in ordinary variables, so only the name can tell. */
export function looksSecret({ name, value, isSecret }: NamedValue): boolean {
  // Other variables are filtered where they are defined.
  if (value.trim() === '' || (!isSecret && /\$\{|\{\{link:/.test(value))) return false;
  if (isSecret || URL_WITH_PASSWORD.test(value)) return true;
  if (isRandomVariable(name)) return !/^SERVICE_(LOWERCASE)?USER_/.test(name);
  return SECRET_NAME.test(name) && !ABOUT_SECRET.test(name) && !SETTING.test(value);
}

/** Like `looksSecret`, but a doubt is enough. Such a variable stays out of images, and a rollback keeps its current value. */
export function mayBeSecret({ name, value }: NamedValue): boolean {
  if (URL_WITH_PASSWORD.test(value)) return true;
  if (value === '' || PUBLIC_PREFIXES.some((prefix) => name.startsWith(prefix))) return false;
  if (isRandomVariable(name) || DOUBTFUL_VALUE.test(value)) return true;
  return (SECRET_NAME.test(name) || DOUBTFUL_NAME.test(name)) && !ABOUT_SECRET.test(name) && !FLAG.test(value);
}

/** A long run of letters and digits, as random keys have. */
const RANDOM_TEXT = /^(?=.*\d)(?=.*[a-z])[a-z\d]{24,}$/i;
const NAMES_IDENTIFIER = /(^|_)(id|sha\d*|commit|revision|digest|checksum|version|release|image)$/i;

/** Checks whether a variable that does not look like a secret by its name may hold one by its value. */
export function hidesSecret(named: NamedValue): boolean {
  const { name, value } = named;
  const isPublic = NAMES_IDENTIFIER.test(name) || PUBLIC_PREFIXES.some((prefix) => name.startsWith(prefix));
  if (isPublic || isRandomVariable(name) || looksSecret(named)) return false;
  return DOUBTFUL_VALUE.test(value) || value.split(/[^a-z\d]/i).some((word) => RANDOM_TEXT.test(word));
}
