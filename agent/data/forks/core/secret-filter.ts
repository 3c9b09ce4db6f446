import { looksSecret, type NamedValue, URL_WITH_PASSWORD } from '../../../../protocol/stacks/looks-secret.ts';

export interface SecretRules {
  readonly all: readonly NamedValue[];
  /** The names that keep their values. */
  readonly listed: readonly string[];
  /** The texts from which the fork's databases take their passwords. */
  readonly credentials: readonly string[];
  readonly randomBytes: (length: number) => Buffer;
}

/** A shorter value could be part of any text by chance. */
const EMBEDDED_LENGTH_MIN = 8;

/** Returns a random value in the format of another, because many apps refuse to start with a key of the wrong length. */
function placeholderOf(value: string, randomBytes: SecretRules['randomBytes']): string {
  if (/^https?:\/\//.test(value)) return `https://withheld.invalid/${randomBytes(16).toString('hex')}`;
  const [, prefix = '', encoded] = /^(base64:)?([\w+/-]{20,400}={1,2})$/.exec(value) ?? [];
  // Digits and letters are valid in both alphabets of base64.
  if (encoded)
    return prefix + randomBytes(Buffer.byteLength(encoded, 'base64')).toString('base64').replaceAll(/[+/]/g, 'A');
  const length = Math.min(Math.max(value.length, 32), 256);
  const hex = randomBytes(length).toString('hex');
  // Rules for passwords ask for each class of characters.
  return (/^[\da-f]+$/i.test(value) ? hex : `Wx0${hex}`).slice(0, length);
}

/** Decides which values of the source a fork gets. Equal values get equal placeholders, so apps that share a key still agree. */
export class SecretFilter {
  readonly withheld = new Set<string>();
  /** The names that were not listed, and that keep their values because they open a database. */
  readonly forDatabases = new Set<string>();
  readonly #rules: SecretRules;
  readonly #listedValues: ReadonlySet<string>;
  readonly #placeholders = new Map<string, string>();

  constructor(rules: SecretRules) {
    this.#rules = rules;
    const listed = rules.all.filter(({ name }) => rules.listed.includes(name));
    this.#listedValues = new Set(listed.flatMap(({ value }) => [value.trim(), secretPartOf(value)]));
    for (const each of rules.all) this.#register(each);
  }

  /** Returns the value that the fork gets. */
  valueOf(named: NamedValue): string {
    const { value } = named;
    const placeholder = this.#register(named);
    if (placeholder === undefined) return this.isKept(named) ? value : this.scrub(value);
    const [, start, , end] = URL_WITH_PASSWORD.exec(value.trim()) ?? [];
    return start === undefined ? value.replace(value.trim(), placeholder) : `${start}${placeholder}${end}`;
  }

  /** Replaces the withheld values in any text. */
  scrub(text: string): string {
    return [...this.#placeholders]
      .filter(([secret]) => secret.length >= EMBEDDED_LENGTH_MIN)
      .sort(([a], [b]) => b.length - a.length)
      .reduce((rest, [secret, placeholder]) => rest.replaceAll(secret, placeholder), text);
  }

  /** Checks whether the user has listed a value, or a database needs it. */
  isKept({ name, value }: NamedValue): boolean {
    return this.#isListed(name, value) || this.#opensDatabase(value);
  }

  #isListed(name: string, value: string): boolean {
    return this.#rules.listed.includes(name) || this.#listedValues.has(secretPartOf(value));
  }

  #opensDatabase(value: string): boolean {
    const secret = secretPartOf(value);
    const forms = [secret, URL.parse(`x:/?v=${secret}`)?.searchParams.get('v') ?? secret];
    return secret !== '' && this.#rules.credentials.some((text) => forms.some((form) => text.includes(form)));
  }

  /** Returns the placeholder of a value, if it is withheld. */
  #register(named: NamedValue): string | undefined {
    const { name, value } = named;
    const secret = secretPartOf(value);
    const isKnown = secret.length >= EMBEDDED_LENGTH_MIN && this.#placeholders.has(secret);
    if (!(isKnown || looksSecret(named)) || this.#isListed(name, value)) return undefined;
    if (this.#opensDatabase(value)) return void this.forDatabases.add(name);
    const placeholder = this.#placeholders.get(secret) ?? placeholderOf(secret, this.#rules.randomBytes);
    this.#placeholders.set(secret, placeholder);
    this.withheld.add(name);
    return placeholder;
  }
}

/** Returns the password of a URL, or else the whole value. */
const secretPartOf = (value: string): string => URL_WITH_PASSWORD.exec(value.trim())?.[2] ?? value.trim();
