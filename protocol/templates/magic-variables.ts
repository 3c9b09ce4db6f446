import { createHmac, randomBytes, randomInt } from 'node:crypto';

/* The names and the forms of the values are those of Coolify, so that its templates work. */

const GENERATED =
  /^SERVICE_(PASSWORD|PASSWORDWITHSYMBOLS|USER|LOWERCASEUSER|BASE64|REALBASE64|HEX)_(?:(32|64|128)_)?\w+$/;
const ADDRESS = /^SERVICE_(URL|FQDN)_(\w+?)(?:_(\d{1,5}))?$/;
const TOKEN = /^SERVICE_SUPABASE(ANON|SERVICE)_\w+$/;

/** The variable whose value signs the tokens of Supabase. */
export const SIGNING_KEY = 'SERVICE_PASSWORD_JWT';

const LOWER = 'abcdefghijklmnopqrstuvwxyz';
const UPPER = LOWER.toUpperCase();
const DIGITS = '0123456789';
/** These mean nothing in a URL, and nothing inside a word of a shell. */
const SYMBOLS = '-_.';
const USER_LENGTH = 16;

const pick = (alphabet: string, length = 1): string =>
  Array.from({ length }, () => alphabet[randomInt(alphabet.length)]).join('');

/** Starts with one character of each class, because apps check for them. */
const password = (length: number, classes: readonly string[]): string =>
  classes.map((each) => pick(each)).join('') + pick(classes.join(''), length - classes.length);

export const isRandomVariable = (name: string): boolean => GENERATED.test(name);
export const isTokenVariable = (name: string): boolean => TOKEN.test(name);

/** Returns a new value for a variable such as `SERVICE_PASSWORD_64_DB`. */
export function generateValue(name: string): string {
  const [, kind = '', digits = '32'] = GENERATED.exec(name) ?? [];
  const length = Number(digits);
  if (kind.endsWith('USER')) return pick(LOWER, USER_LENGTH);
  if (kind === 'HEX') return randomBytes(length / 2).toString('hex');
  if (kind === 'REALBASE64') return randomBytes(length).toString('base64');
  return password(length, [LOWER, UPPER, DIGITS, ...(kind === 'PASSWORDWITHSYMBOLS' ? [SYMBOLS] : [])]);
}

/** Returns the JSON Web Token of a Supabase role. Its times are fixed, so that it changes only with the key. */
export function signToken(name: string, key: string): string {
  const role = TOKEN.exec(name)?.[1] === 'ANON' ? 'anon' : 'service_role';
  const claims = { iss: 'supabase', role, iat: Date.UTC(2020, 0) / 1_000, exp: Date.UTC(2120, 0) / 1_000 };
  const text = [{ alg: 'HS256', typ: 'JWT' }, claims]
    .map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'))
    .join('.');
  return `${text}.${createHmac('sha256', key).update(text).digest('base64url')}`;
}

/** Parses `SERVICE_URL_NAME` or `SERVICE_FQDN_NAME`, each with an optional `_PORT`. */
export function parseAddressVariable(variable: string): { name: string; port?: number; isUrl: boolean } | undefined {
  const [, kind, name, digits] = ADDRESS.exec(variable) ?? [];
  if (name === undefined) return undefined;
  return { name: name.toUpperCase(), isUrl: kind === 'URL', ...(digits && { port: Number(digits) }) };
}

export const withoutScheme = (url: string): string => url.replace(/^https?:\/\//, '');

/** Returns the value of an address variable. A port in its name is the container's, so it is not part of the value. */
export function addressValueOf(variable: string, urls: ReadonlyMap<string, string>): string | undefined {
  const { name = '', isUrl } = parseAddressVariable(variable) ?? {};
  const url = urls.get(name);
  return url === undefined || isUrl ? url : withoutScheme(url);
}
