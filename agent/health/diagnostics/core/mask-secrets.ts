const MASK = '[removed]';
/** A shorter value is part of other text too often. */
const VALUE_LENGTH_MIN = 6;
/** The start of a value is masked from this length, because messages are truncated. */
const PREFIX_LENGTH_MIN = 16;

/** The output of containers that messages quote. */
const OUTPUT = /(last output: |exit code -?\d+: ).+/g;
/** Credentials with a known form. The first group is kept. Each pattern takes linear time. */
const SENSITIVE = [
  /(\bshoal_)(?![a-z_]+\b)[\w-]{20,}/g,
  /(\bshoal1\.)[\w.-]{20,}/g,
  /(\b(?:Bearer|Basic) )[\w.~+/=-]{12,}/g,
  /(:\/\/)[^/\s"]{1,2048}(?=@)/g,
  /(https?:\/\/[^\s"?]{1,512}\?)[^\s"\\]+/g,
  /((?:password|passwd|passphrase|secret|token|(?:api|access|private)[_-]?key)\\?"?(?:=|: ?(?=\\?"))\\?"?)[^\s"\\]+/gi,
  /(-----BEGIN [A-Z ]{0,20}PRIVATE KEY-----)(?:[\w+/=\s]|\\n)+/g,
];

/** Removes anything in the form of a credential. */
export const maskCredentials = (text: string): string =>
  SENSITIVE.reduce((each, pattern) => each.replace(pattern, `$1${MASK}`), text);

/** Returns a function that removes the given values from a text, and anything in the form of a credential. */
export function createMask(values: Iterable<string>): (text: string) => string {
  const byStart = Map.groupBy(new Set([...values].flatMap(formsOf)), (form) => form.slice(0, VALUE_LENGTH_MIN));
  return (text) => {
    let masked = '';
    let copied = 0;
    for (let at = 0; byStart.size > 0 && at < text.length; at++) {
      for (const form of byStart.get(text.slice(at, at + VALUE_LENGTH_MIN)) ?? []) {
        let length = VALUE_LENGTH_MIN;
        while (length < form.length && form[length] === text[at + length]) length++;
        if (length < Math.min(form.length, PREFIX_LENGTH_MIN)) continue;
        if (at >= copied) masked += text.slice(copied, at) + MASK;
        copied = Math.max(copied, at + length);
      }
    }
    return maskCredentials((masked + text.slice(copied)).replace(OUTPUT, `$1${MASK}`));
  };
}

/** Returns each line of a value as it appears in text, in JSON and in a URL. A line such as `NAME=value` also gives its value. */
function formsOf(value: string): string[] {
  return value
    .toWellFormed()
    .split('\n')
    .flatMap((line) => [line.trim(), /^\s*[\w.-]+\s*[=:]\s*["']?(.*[^\s"'])/.exec(line)?.[1] ?? ''])
    .filter((part) => part.length >= VALUE_LENGTH_MIN)
    .flatMap((part) => [part, JSON.stringify(part).slice(1, -1), encodeURIComponent(part)]);
}
