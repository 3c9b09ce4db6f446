import type { DownloadRequest } from '../../../../agent/data/backups/transfer/api.ts';
import type { Actor } from '../../../../agent/foundation/catalog/core/permission.ts';
import type { MemoryMesh } from '../../../framework/memory-mesh.ts';
import { context } from '../../stacks/deploys/stack-scenario.ts';
/** Returns the unencrypted download of a backup. */
export async function download(
  mesh: MemoryMesh,
  request: DownloadRequest,
  actor: Actor = context.actor,
): Promise<Buffer> {
  const done = new AbortController();
  const reading = mesh.host(1).platform.backupTransfers.download(request, actor, done.signal);
  const chunks = await mesh.settle(reading.then((archive) => Array.fromAsync(archive))).finally(() => done.abort());
  return Buffer.concat(chunks);
}
