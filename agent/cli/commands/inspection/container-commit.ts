import type { Command } from 'commander';
import { exitCodes } from '../../../../protocol/errors.ts';
import type { CommitResult, FileAccess } from '../../../../protocol/schemas/inspection/container-files.ts';
import { ApiError, CliError } from '../../cli-error.ts';
import { resolveContainerId } from '../../client/resolve-container.ts';
import { type Handle, positionals } from '../../command-module.ts';
import type { Session } from '../../session.ts';
import { byteProgress } from '../../view/byte-progress.ts';
import { formatBytes } from '../../view/format.ts';

/** Adds `shoal container commit`. */
export function addCommit(parent: Command, handle: Handle): void {
  handle(
    parent
      .command('commit')
      .description('Save a container as an image in the mesh, without its volumes, secrets and environment')
      .argument('<container>')
      .argument('<image>', 'REPOSITORY[:TAG]')
      .option('-c, --container <name>', 'Save a sidecar or init container instead of the main container'),
    async (session: Session, flags: FileAccess, args: readonly string[]) => {
      const result = await commit(session, flags, args);
      session.done(`saved ${result.repository}:${result.tag} (${formatBytes(result.sizeBytes)})`, result);
      if (session.options.json !== true) session.print(result.digest);
    },
  );
}

async function commit(session: Session, { container }: FileAccess, args: readonly string[]): Promise<CommitResult> {
  const [name, image] = positionals(args);
  const api = await session.api();
  const params = { container: await resolveContainerId(api, name) };
  using progress = byteProgress(session, 'saving');
  for await (const { event, data } of api.stream('commitContainer', { params, body: { image, container } })) {
    if (event === 'done') return data;
    if (event === 'failed') throw new ApiError(data);
    progress.show(data.sizeBytes);
  }
  throw new CliError(exitCodes.failed, 'the connection closed before the image was saved', {
    next: `shoal container commit ${name} ${image}`,
  });
}
