import type { SourceFile } from '../../../../../protocol/schemas/stacks/stack-source.ts';

const bytesOf = (base64: string) => Uint8Array.from(atob(base64), (char) => char.charCodeAt(0));

/** Returns the text of a stored file, or undefined if it is binary or the API withholds it. */
export function textOf({ contentBase64 }: Pick<SourceFile, 'contentBase64'>): string | undefined {
  if (contentBase64 === undefined) return undefined;
  try {
    return new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytesOf(contentBase64));
  } catch {
    return undefined;
  }
}
