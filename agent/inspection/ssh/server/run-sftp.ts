import type { ServerChannel } from 'ssh2';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { SessionContext } from './run-shell.ts';

/** Serves the SFTP subsystem, which `scp` uses too. Errors go to the client's stderr. */
export async function runSftp(
  { enter, backend, writer, signal }: SessionContext,
  channel: ServerChannel,
): Promise<void> {
  const warn = (text: string) =>
    writer.write(channel, Buffer.from(`shoal: ${text.replace(/\p{C}/gu, '?')}\n`), 'stderr');
  let exitCode = 0;
  try {
    const serve = await enter('openSftp', [], ({ container, sidecar }, { actor, source = '' }) =>
      backend.containerFiles.openSftp(container.id, sidecar ? { container: sidecar } : {}, {
        actor,
        address: source,
        signal,
      }),
    );
    const input = channel.iterator({ destroyOnReturn: false });
    await serve({ input, warn, write: (packet) => writer.write(channel, packet) });
  } catch (error) {
    if (signal.aborted) return;
    if (!(error instanceof ShoalError)) throw error;
    exitCode = 1;
    await warn(error.message);
  }
  if (!writer.isOpen(channel)) return;
  channel.exit(exitCode);
  channel.eof();
  channel.resume().close();
}
