import { Readable } from 'node:stream';
import type { Command } from 'commander';
import { exitCodes, ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CopyResult, FileAccess } from '../../../../protocol/schemas/inspection/container-files.ts';
import { ApiError, CliError, usageError } from '../../cli-error.ts';
import { runningContainers } from '../../client/resolve-container.ts';
import { type CommandModule, type Handle, positionals } from '../../command-module.ts';
import { systemReason } from '../../local-file.ts';
import { localTree } from '../../local-tree.ts';
import type { Session } from '../../session.ts';
import { byteProgress } from '../../view/byte-progress.ts';
import { formatBytes, printable } from '../../view/format.ts';

export const cpCommands: CommandModule = { parent: 'container', add: addCp };

function addCp(parent: Command, handle: Handle): void {
  handle(
    parent
      .command('cp')
      .description('Copy a file or directory to or from a running container')
      .argument('<source>', 'Local path or CONTAINER:PATH, where CONTAINER is STACK/APP[/REPLICA], a name or an ID')
      .argument('<destination>', 'CONTAINER:PATH or local path')
      .option('-c, --container <name>', 'Use a sidecar or init container instead of the main container')
      .option('-u, --user <user>', "User name, UID or UID:GID to read and write as (default: the container's user)"),
    async (session: Session, flags: FileAccess, args: readonly string[]) => {
      const [source, destination] = positionals(args);
      const result = await copy(session, flags, source, destination);
      const files = result.files === 1 ? '1 file' : `${result.files} files`;
      session.done(`copied ${files} (${formatBytes(result.sizeBytes)}) to ${destination}`, result);
    },
  );
}

/** As with `docker cp`, a local path that contains a colon must start with `/` or `.`. */
const REMOTE = /^([^/.:][^:]*):(.*)$/s;

async function copy(session: Session, flags: FileAccess, source: string, destination: string): Promise<CopyResult> {
  const from = REMOTE.exec(source);
  const to = REMOTE.exec(destination);
  const [, target, path] = from ?? to ?? [];
  if (target === undefined || (from && to))
    throw usageError(
      'exactly one of the two paths must be CONTAINER:PATH',
      'shoal container cp STACK/APP:/etc/hosts .',
    );
  const api = await session.api();
  const [container] = await runningContainers(api, target);
  const request = { params: { container }, query: { path: path || '.', container: flags.container, user: flags.user } };
  const { packFiles, unpackFiles } = await import('../../../../protocol/inspection/file-archive.ts');
  using progress = byteProgress(session, 'copying');
  // The API client would report an unreadable local file as a failed connection.
  let sourceError: unknown;
  async function* metered(chunks: AsyncIterable<Uint8Array>) {
    let sizeBytes = 0;
    for await (const chunk of chunks) {
      sizeBytes += chunk.length;
      progress.show(sizeBytes);
      yield chunk;
    }
  }
  try {
    if (from) {
      const response = await api.download('downloadContainerFiles', request);
      response.on('error', () => {
        sourceError = new ShoalError('host-unreachable', msg('files.download-failed'));
      });
      return await unpackFiles(localTree, destination, metered(response)).finally(() => response.destroy());
    }
    const pack = () =>
      packFiles(localTree, source).on('error', (error) => {
        if (error instanceof ShoalError || 'path' in error) sourceError = error;
      });
    return await api.upload('uploadContainerFiles', () => Readable.from(metered(pack())), request);
  } catch (error) {
    const cause = sourceError ?? error;
    // These errors contain their next step, and the usual hints are about tokens and apps.
    if (cause instanceof ApiError && cause.problem.codedDetail?.code.startsWith('files.')) {
      const { exitCode, problem } = cause;
      throw new CliError(exitCode, printable(problem.detail), { problem });
    }
    if (session.signal.aborted || cause instanceof CliError || !(cause instanceof Error)) throw error;
    const reason = 'path' in cause ? `${cause.path}: ${systemReason(cause)}` : cause.message;
    throw new CliError(exitCodes.failed, printable(reason), { cause });
  }
}
