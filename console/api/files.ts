import { open } from './client.ts';

/** Loads a configuration file of an app. It returns undefined for a binary file. @throws ApiProblem */
export async function fileText(
  app: { readonly stack: string; readonly app: string },
  sha256: string,
): Promise<string | undefined> {
  const response = await open('getFile', { params: { ...app, sha256 } });
  return response.headers.get('content-type')?.startsWith('text/plain') ? response.text() : undefined;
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
