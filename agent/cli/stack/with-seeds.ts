import { createReadStream } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import type { StackDocument } from '../../../protocol/schemas/stack-document.ts';
import { ApiError } from '../cli-error.ts';
import type { Session } from '../session.ts';
import { printableLine } from '../view/format.ts';
import { runProgram } from './run-program.ts';

/** Imports the directory of each volume in `seeds` as a snapshot, and calls `deploy` with a document that names the snapshots. */
export async function withSeeds<T>(
  session: Session,
  stack: { readonly name: string; readonly directory: string; readonly document: StackDocument },
  seeds: readonly string[],
  deploy: (document: StackDocument) => Promise<T>,
): Promise<T> {
  const document = structuredClone(stack.document);
  const group = stack.name;
  const imported: string[] = [];
  let isSent = false;
  try {
    for (const { name, seed } of document.volumes ?? []) {
      if (seed === undefined || !seeds.includes(name)) continue;
      seed.snapshot = await importDirectory(session, resolve(stack.directory, seed.directory), { group, volume: name });
      imported.push(seed.snapshot);
    }
    isSent = true;
    return await deploy(document);
  } catch (error) {
    // A deploy whose outcome is unknown may be running, and then needs its snapshots.
    if (isSent && !(error instanceof ApiError && error.problem.status < 500)) throw error;
    const api = await session.api();
    await Promise.allSettled(imported.map((snapshot) => api.call('deleteSnapshot', { params: { group, snapshot } })));
    throw error;
  }
}

async function importDirectory(
  session: Session,
  directory: string,
  params: { readonly group: string; readonly volume: string },
): Promise<string> {
  session.info(printableLine(`copying ${directory} to volume ${params.volume}`));
  // tar writes a valid archive even if it cannot read some files, so the upload waits for its exit code.
  await using temporary = await mkdtempDisposable(join(tmpdir(), 'shoal-seed-'));
  const archive = join(temporary.path, 'seed.tar.gz');
  await runProgram(session, 'tar', ['-czf', archive, '--numeric-owner', '-C', directory, '.'], {
    failure: `cannot copy ${directory} to volume ${params.volume}`,
    // Stops the tar of macOS from adding `._*` files.
    env: { COPYFILE_DISABLE: '1' },
  });
  return (await (await session.api()).upload('importSnapshot', () => createReadStream(archive), { params })).id;
}
