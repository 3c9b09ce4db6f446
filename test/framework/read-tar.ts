import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import tar from 'tar-stream';

/** Returns the files of an archive by path. As in `ls -lF`, an executable's path ends in `*`, and a link reads `-> TARGET`. */
export async function readTar(archive: AsyncIterable<Uint8Array> | Uint8Array[]): Promise<Record<string, string>> {
  const extract = tar.extract();
  extract.end(Buffer.concat(await Readable.from(archive).toArray()));
  const files: Record<string, string> = {};
  for await (const entry of extract) {
    const { name, type, mode, linkname } = entry.header;
    const content = await text(Readable.from(entry));
    if (type === 'symlink') files[name] = `-> ${linkname}`;
    if (type === 'file') files[mode & 0o100 ? `${name}*` : name] = content;
  }
  return files;
}
