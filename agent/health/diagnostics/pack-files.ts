export interface TextFile {
  /** The path in the archive. */
  readonly name: string;
  readonly text: string;
}

/** Yields a tar archive of the files. It asks for the next file only when the one before has been read. */
export async function* packFiles(files: AsyncIterable<TextFile>, prefix = ''): AsyncGenerator<Uint8Array> {
  const archive = (await import('tar-stream')).default.pack();
  const fill = async () => {
    for await (const { name, text } of files)
      await new Promise<void>((resolve, reject) =>
        archive.entry({ name: prefix + name, mode: 0o600 }, text, (error) => (error ? reject(error) : resolve())),
      );
    archive.finalize();
  };
  fill().catch((error) => archive.destroy(error));
  yield* archive as AsyncIterable<Uint8Array>;
}
