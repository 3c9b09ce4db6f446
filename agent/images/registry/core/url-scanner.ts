import { limits } from '../../../../protocol/limits.ts';

/** The nesting depth of the descriptors in each field of a manifest or index. */
const DESCRIPTOR_DEPTHS: ReadonlyMap<string, number> = new Map([
  ['CONFIG', 2],
  ['LAYERS', 3],
  ['MANIFESTS', 3],
]);
/** Enough for the longest of the keys, with every letter escaped. */
const KEY_LENGTH_MAX = 64;

/** Whether content with this first byte can be a JSON object. Compressed layers never are. */
export const canStartObject = (byte: number | undefined): boolean =>
  '{ \t\r\n'.includes(String.fromCharCode(byte ?? 0));

/**
 * Finds descriptors with `urls` in a stream of JSON, also in the content that a descriptor embeds as `data`. It reads keys as Go's
 * `encoding/json` does, which `JSON.parse` cannot: case does not matter, and every occurrence of a repeated key counts.
 */
export class UrlScanner {
  hasUrls = false;
  readonly #decoder = new TextDecoder();
  #hasEnded = false;
  #depth = 0;
  #descriptorDepth: number | undefined;
  /** The field of a descriptor whose value is being read, in upper case. */
  #field: string | undefined;
  /** The start of the current or last string, with its escapes. */
  #text = '';
  #isInString = false;
  #isEscaped = false;

  push(chunk: Uint8Array): this {
    const text = this.#hasEnded ? '' : this.#decoder.decode(chunk, { stream: true });
    for (let at = 0; at < text.length && !this.#hasEnded && !this.hasUrls; at++) {
      if (this.#isInString) at = this.#readString(text, at);
      else this.#readStructure(text.charAt(at));
    }
    return this;
  }

  #readStructure(char: string): void {
    // JSON has no NUL, and an uncompressed layer has one in its first header.
    if (char === '\0' || (this.#depth === 0 && !canStartObject(char.charCodeAt(0)))) this.#hasEnded = true;
    else if (char === '"') {
      this.#isInString = true;
      this.#text = '';
      this.hasUrls = this.#field === 'URLS';
    } else if (char === '{' || char === '[') {
      this.#depth += 1;
      // Go also reads bytes from an array of numbers, which no tool writes.
      this.hasUrls = this.#field === 'DATA';
    } else if (char === ':') this.#readKey();
    else if (char === ',' || char === '}' || char === ']') {
      if (this.#depth === this.#descriptorDepth) this.#field = undefined;
      if (char !== ',') this.#hasEnded = --this.#depth === 0;
    }
  }

  /** Upper case also maps the long s (U+017F) to S, as Go does. */
  #readKey(): void {
    const key = () => unescaped(this.#text).toUpperCase();
    if (this.#depth === 1) this.#descriptorDepth = DESCRIPTOR_DEPTHS.get(key());
    else if (this.#depth === this.#descriptorDepth) this.#field = key();
  }

  /** Returns the position of the closing quote, or the end of the chunk. */
  #readString(text: string, start: number): number {
    let end = start;
    for (; end < text.length && (this.#isEscaped || text[end] !== '"'); end++)
      this.#isEscaped = !this.#isEscaped && text[end] === '\\';
    this.#isInString = end === text.length;
    this.#text += text.slice(start, end);
    if (this.#field !== 'DATA') this.#text = this.#text.slice(0, KEY_LENGTH_MAX);
    else this.hasUrls = this.#text.length > limits.manifestBytes || (!this.#isInString && canEmbedUrls(this.#text));
    return end;
  }
}

const unescaped = (text: string): string =>
  text.replace(/\\u([0-9a-fA-F]{4})/g, (_escape, hex: string) => String.fromCharCode(Number.parseInt(hex, 16)));

function canEmbedUrls(base64: string): boolean {
  try {
    const binary = atob(JSON.parse(`"${base64}"`));
    return new UrlScanner().push(new Uint8Array(binary.length).map((_zero, at) => binary.charCodeAt(at))).hasUrls;
  } catch {
    return true;
  }
}
