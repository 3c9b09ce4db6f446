import { join, resolve } from 'node:path';
import { ShoalError } from '../../protocol/errors.ts';
import type { MeshId } from '../../protocol/ids.ts';
import { msg } from '../../protocol/messages/message.ts';
import { DATA_FORMAT } from '../../protocol/version.ts';
import { newApiToken } from '../foundation/access/api-token.ts';
import { tryJson } from '../foundation/lib/core/try-json.ts';
import { readIfPresent, writePrivateFile } from '../foundation/lib/local-files.ts';

/** The paths of the files and folders in an agent's data directory. */
export const dataFiles = {
  identity: (dataDir: string) => join(dataDir, 'identity.key'),
  mesh: (dataDir: string) => join(dataDir, 'mesh.json'),
  peers: (dataDir: string) => join(dataDir, 'peers.json'),
  /** Exists if another agent was running with this host's key. It has that agent's address. */
  duplicate: (dataDir: string) => join(dataDir, 'duplicate'),
  adminToken: (dataDir: string) => join(dataDir, 'admin.token'),
  apiSocket: (dataDir: string) => join(dataDir, 'api.sock'),
  meshKey: (dataDir: string) => join(dataDir, 'mesh.key'),
  codeCache: (dataDir: string) => join(dataDir, 'code-cache'),
  crashes: (dataDir: string) => join(dataDir, 'crashes'),
  images: (dataDir: string) => join(dataDir, 'images'),
  /** This path is absolute because Docker bind-mounts files from it. */
  files: (dataDir: string) => resolve(dataDir, 'files'),
  helpers: (dataDir: string) => resolve(dataDir, 'helpers'),
  restic: (dataDir: string) => resolve(dataDir, 'restic'),
  store: (dataDir: string) => join(dataDir, 'store'),
} as const;

/** The contents of `mesh.json`. */
export interface MeshFile {
  readonly meshId: MeshId;
  /** The name with which the host joined. */
  readonly name: string;
  /** Set after a rejoin: the id of the earlier mesh, which stays in the labels of this host's containers. */
  readonly labelMeshId?: MeshId;
  /** Present if the host joined as a worker. */
  readonly isWorker?: boolean;
  /** True while the database may belong to either mesh. */
  readonly isRejoining?: boolean;
}

/**
 * Reads `mesh.json`.
 *
 * @throws ShoalError not-found if the directory does not belong to a mesh, invalid-request if the file is damaged,
 * unsupported-format if the directory has another data format
 */
export async function readMeshFile(dataDir: string): Promise<MeshFile> {
  const path = dataFiles.mesh(dataDir);
  const bytes = await readIfPresent(path);
  if (bytes === undefined) throw new ShoalError('not-found', msg('daemon.not-initialised', { dataDir }));
  const damaged = () => new ShoalError('invalid-request', msg('daemon.mesh-file-corrupt', { path }));
  const fields = tryJson(bytes.toString());
  if (typeof fields !== 'object' || fields === null) throw damaged();
  const { format, mesh, name, labelMeshId, isRejoining, isWorker }: Record<string, unknown> = { ...fields };
  // The format comes first, because another one may have other fields.
  if (format !== DATA_FORMAT) throw new ShoalError('unsupported-format', msg('daemon.unknown-format', { dataDir }));
  if (typeof mesh !== 'string' || typeof name !== 'string') throw damaged();
  return {
    meshId: mesh as MeshId,
    name,
    ...(typeof labelMeshId === 'string' && { labelMeshId: labelMeshId as MeshId }),
    ...(isWorker === true && { isWorker }),
    ...(isRejoining === true && { isRejoining }),
  };
}

export const writeMeshFile = (dataDir: string, { meshId, ...rest }: MeshFile): Promise<void> =>
  writePrivateFile(dataFiles.mesh(dataDir), `${JSON.stringify({ format: DATA_FORMAT, mesh: meshId, ...rest })}\n`);

/** Reads the key that encrypts the catalog's secrets. Returns undefined if this host did not receive one. */
export const readMeshKey = (dataDir: string): Promise<Uint8Array | undefined> =>
  readIfPresent(dataFiles.meshKey(dataDir));

export const writeMeshKey = (dataDir: string, key: Uint8Array): Promise<void> =>
  writePrivateFile(dataFiles.meshKey(dataDir), key);

/** Generates the admin token and writes it to its file. Returns its hash, which is all that the catalog stores. */
export async function writeAdminToken(dataDir: string): Promise<{ readonly secretHash: string }> {
  const { token, secretHash } = newApiToken();
  await writePrivateFile(dataFiles.adminToken(dataDir), `${token}\n`);
  return { secretHash };
}
