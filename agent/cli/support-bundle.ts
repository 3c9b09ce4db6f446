import manifest from '../../package.json' with { type: 'json' };
import { exitCodes } from '../../protocol/errors.ts';
import { CliError, hasCode } from './cli-error.ts';
import { saveFile, systemReason } from './local-file.ts';
import type { Session } from './session.ts';
import { printableLine } from './view/format.ts';

/**
 * Saves the mesh's support bundle with the results of `doctor`. If no agent provides one, it saves this machine's service logs instead.
 *
 * @param file the path, or true for a name with the current time
 */
export async function saveSupportBundle(session: Session, file: string | true, checks: unknown): Promise<void> {
  const folder = `shoal-bundle-${new Date().toISOString().replaceAll(/[-:]|\.\d+/g, '')}`;
  const path = file === true ? `${folder}.tar.gz` : file;
  const problems: string[] = [];
  const { packSupportBundle } = await import('../daemon/main.ts');
  const archive = await packSupportBundle({
    folder,
    download: async () => (await session.api()).download('exportSupportBundle'),
    isFatal: (error) => session.signal.aborted || hasCode(error, 'forbidden'),
    doctor: { cliVersion: manifest.version, checks },
    problems,
  });
  session.info('collecting from all hosts');
  await saveFile(archive, path).catch((cause) => {
    if (session.signal.aborted || cause instanceof CliError) throw cause;
    throw new CliError(exitCodes.failed, `cannot write ${path}: ${systemReason(cause)}`, { cause });
  });
  for (const problem of problems) session.io.err.write(`warning: ${printableLine(problem)}\n`);
  session.done(`support bundle saved as ${path}`, { path, problems });
}
