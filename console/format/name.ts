/** Checks that the text is an integer from 1 to `max`. */
export const isCount = (text: string, max: number): boolean =>
  /^\d{1,7}$/.test(text) && Number(text) >= 1 && Number(text) <= max;

/** Shows a network of a Compose file by its name in that file: `shop--backend` becomes `shop/backend (Compose)`. */
export const formatNetwork = (name: string): string => name.replace(/^([^/]+?)--(.+)$/, '$1/$2 (Compose)');

/** Names the field at a JSON pointer: `/spec/health/intervalMs` becomes `health › interval`. The keys of `env` and `labels` are kept. */
export function formatField(pointer: string): string {
  const keys = pointer
    .replace(/^\/spec(?=\/)/, '')
    .split('/')
    .slice(1);
  const nameOf = (key: string, index: number): string => {
    if (/^(env|labels|args)$/.test(keys[index - 1] ?? '')) return key.replaceAll('~1', '/').replaceAll('~0', '~');
    if (/^\d+$/.test(key)) return `#${Number(key) + 1}`;
    return key.replace(/(Bytes|Ms|Milli)$/, '').replaceAll(/(?<=[a-z])[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
  };
  return keys.map(nameOf).join(' › ');
}
