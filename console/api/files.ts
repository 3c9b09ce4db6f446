import { open } from './client.ts';
import { unreachable } from './problem.ts';

/** Loads a configuration file of an app. It returns undefined for a binary file. @throws ApiProblem */
export async function fileText(
  app: { readonly stack: string; readonly app: string },
  sha256: string,
): Promise<string | undefined> {
  const response = await open('getFile', { params: { ...app, sha256 } });
  return response.headers.get('content-type')?.startsWith('text/plain') ? response.text() : undefined;
}

/** The timeout of an upload or a download of any size. */
export const TRANSFER_MS = 24 * 3_600_000;

/** Reads a download. @throws ApiProblem with the text `ifBroken` if it ends early */
export async function readWhole(response: Response, ifBroken: string): Promise<Blob> {
  try {
    const blob = await response.blob();
    // Behind a proxy, only the missing gzip trailer may show that a download broke off.
    if (blob.type === 'application/gzip')
      await blob.stream().pipeThrough(new DecompressionStream('gzip')).pipeTo(new WritableStream());
    return blob;
  } catch {
    throw unreachable(ifBroken);
  }
}

const gzip = (blob: Blob): Promise<Blob> =>
  new Response(blob.stream().pipeThrough(new CompressionStream('gzip'))).blob();

/** Compresses a file with gzip, unless it is compressed already. */
export async function compressed(file: File): Promise<Blob> {
  const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  if (first === 0x1f && second === 0x8b) return file;
  return gzip(file);
}

const TAR_BLOCK_BYTES = 512;

/** Returns an entry of a GNU tar archive, with mode 644. The offsets are those of the POSIX ustar header. */
function tarEntry(type: '0' | 'L', content: Blob): BlobPart[] {
  const header = new Uint8Array(TAR_BLOCK_BYTES);
  const put = (offset: number, text: string) => header.set(new TextEncoder().encode(text), offset);
  const octal = (value: number, digits: number) => value.toString(8).padStart(digits, '0');
  put(0, 'file');
  put(100, '0000644');
  put(124, octal(content.size, 11));
  put(136, octal(Math.floor(Date.now() / 1_000), 11));
  put(156, type);
  put(257, 'ustar  ');
  // The checksum counts its own field as spaces.
  put(148, ' '.repeat(8));
  const checksum = header.reduce((sum, byte) => sum + byte, 0);
  put(148, `${octal(checksum, 6)}\0`);
  return [header, content, new Uint8Array(-content.size & (TAR_BLOCK_BYTES - 1))];
}

/** Packs one file as .tar.gz. Its name goes in an entry of type L, which has no length limit. */
export function archiveOf(file: File): Promise<Blob> {
  const end = new Uint8Array(2 * TAR_BLOCK_BYTES);
  return gzip(new Blob([...tarEntry('L', new Blob([`${file.name}\0`])), ...tarEntry('0', file), end]));
}

/** Starts a browser download of the blob. */
export function saveFile(blob: Blob, name: string): void {
  const url = URL.createObjectURL(blob);
  const link = document.createElement('a');
  link.href = url;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
