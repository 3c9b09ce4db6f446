import { posix } from 'node:path';
import { pipeline, Readable } from 'node:stream';
import { detectRecipe, usesDefaultDockerfile } from '../../../../protocol/detect/detect-recipe.ts';
import type { SourceEntry } from '../../../../protocol/detect/source-files.ts';
import { messageOfError, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { BuildRecipe } from '../../../../protocol/schemas/stacks/build-definition.ts';
import type { Archive } from '../../../foundation/lib/archive-file.ts';
import type { SelectedSource } from './select-source.ts';

/** Generates a Dockerfile for an upload that has none. The CLI names a Dockerfile that exists, so such an upload is not read here. */
export async function detectUpload(open: () => Archive, recipe: BuildRecipe): Promise<Omit<SelectedSource, 'entries'>> {
  if (recipe.type !== 'detect') {
    if (!usesDefaultDockerfile(recipe) || 'dockerfile' in recipe) return { recipe };
    for await (const [path] of entriesOf(open())) if (path === 'Dockerfile') return { recipe };
  }
  return detectRecipe(entriesOf(open()), recipe);
}

async function* entriesOf(archive: Archive): AsyncGenerator<SourceEntry> {
  const input = (await import('tar-stream')).default.extract();
  // An error destroys the input, so the loop reports it.
  pipeline(Readable.from(archive), input as object as NodeJS.WritableStream, () => {});
  try {
    for await (const entry of input) {
      const { name, type, size: sizeBytes } = entry.header;
      if (type === 'file' || type === 'symlink' || type === 'link')
        yield [
          posix.resolve('/', name).slice(1),
          { type: type === 'file' ? type : 'symlink', sizeBytes, read: () => entry as AsyncIterable<Uint8Array> },
        ];
      entry.resume();
    }
  } catch (error) {
    if (error instanceof ShoalError) throw error;
    throw new ShoalError('invalid-request', msg('builder.context-unreadable', { reason: messageOfError(error) }));
  }
}
