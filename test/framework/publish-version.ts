import { text } from 'node:stream/consumers';
import { IMAGE_TYPE, wholeBlob } from './random-image.ts';
import type { Upstream } from './upstream.ts';

/** Moves a tag to a new image: that of `TAG-first`, with a shell script before its entry point. Returns its digest. */
export async function publishVersion(
  { client }: Upstream,
  { repository, tag }: { readonly repository: string; readonly tag: string },
  script: string,
): Promise<string> {
  const read = async (path: string) =>
    JSON.parse(await text(await client.send('GET', `/v2/${repository}/${path}`, { headers: { accept: IMAGE_TYPE } })));
  const first = await read(`manifests/${tag}-first`);
  const settings = await read(`blobs/${first.config.digest}`);
  settings.config.Entrypoint = ['/bin/sh', '-ec', `${script}\nexec "$@"`, 'sh', ...settings.config.Entrypoint];
  const config = wholeBlob(Buffer.from(JSON.stringify(settings)));
  const described = { ...first, config: { ...first.config, digest: config.digest, size: config.sizeBytes } };
  const manifest = wholeBlob(Buffer.from(JSON.stringify(described)));
  await client.push(repository, tag, { manifest, config, layers: [] });
  return manifest.digest;
}
