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

/** Compresses a file with gzip, unless it is compressed already. */
export async function compressed(file: File): Promise<Blob> {
  const [first, second] = new Uint8Array(await file.slice(0, 2).arrayBuffer());
  if (first === 0x1f && second === 0x8b) return file;
  return new Response(file.stream().pipeThrough(new CompressionStream('gzip'))).blob();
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
