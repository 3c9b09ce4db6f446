/** The entry points of `shoal agent init`, `join` and `run`. Each one loads only the modules that it needs. */

import { hash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { enableCompileCache, flushCompileCache } from 'node:module';
import { join } from 'node:path';
import { exitCodes, ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { ClientBundle } from '../health/diagnostics/client-bundle.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles, readMeshFile } from './data-dir.ts';
import type { listOffsite, MeshSource } from './restore.ts';

export { readConfig } from './config.ts';

/** Creates a new mesh with this host as its first member. */
export async function initAgent(config: AgentConfig): Promise<{ meshId: string; adminTokenFile: string }> {
  await refuseIfInitialised(config.dataDir);
  const { initMesh } = await import('./enrol.ts');
  return { meshId: await initMesh(config), adminTokenFile: dataFiles.adminToken(config.dataDir) };
}

/**
 * Joins this host to an existing mesh and returns the mesh's id, and the host's name and role.
 *
 * @param readToken returns the join token; it is called only if the data directory is still unused
 */
export async function joinAgent(config: AgentConfig, readToken: () => Promise<string>) {
  await refuseIfInitialised(config.dataDir);
  const token = await readToken();
  const { joinMesh } = await import('./enrol.ts');
  return joinMesh(config, token);
}

/** Creates a new mesh from a backup, with this host as its first member. */
export async function restoreAgent(config: AgentConfig, source: MeshSource, onProgress = (_bytes: number) => {}) {
  await refuseIfInitialised(config.dataDir);
  return (await import('./restore.ts')).restoreMesh(config, source, onProgress);
}

export const checkBackup = async (config: AgentConfig, source: MeshSource) =>
  (await import('./restore.ts')).checkBackup(config, source);

export const listOffsiteBackups: typeof listOffsite = async (config, access) =>
  (await import('./restore.ts')).listOffsite(config, access);

/** Moves this host into a mesh that was restored from a backup of its own. */
export const rejoinAgent = async (config: AgentConfig, token: string, newName: string | undefined) =>
  (await import('./rejoin.ts')).rejoinMesh(config, token, newName);

/** Packs a support bundle. It is here because it reads this host's logs if no agent responds. */
export const packSupportBundle = async (bundle: ClientBundle) =>
  (await import('../health/diagnostics/client-bundle.ts')).clientBundle(bundle);

/** Runs the agent until SIGTERM or SIGINT. A second signal ends the process immediately. */
export async function runAgent(config: AgentConfig): Promise<void> {
  const saveCode = await cacheCode(config.dataDir);
  const { startAgent } = await import('./start.ts');
  const agent = await startAgent(config);
  saveCode();
  await new Promise<void>((resolve) => {
    process.once('SIGTERM', resolve);
    process.once('SIGINT', resolve);
  });
  process.once('SIGTERM', () => process.exit(exitCodes.interrupted));
  process.once('SIGINT', () => process.exit(exitCodes.interrupted));
  await agent.stop();
}

/**
 * Lets Node.js keep the compiled form of the code that is imported next, which saves a fifth of the next start's CPU time.
 * Node.js checks each entry against its source, and goes on without the cache if it cannot use it.
 *
 * @returns a function that writes the cache. Call it when the code has loaded.
 */
async function cacheCode(dataDir: string): Promise<() => void> {
  // The directory of a host that has not joined a mesh stays untouched.
  if (!existsSync(dataFiles.mesh(dataDir))) return () => {};
  const caches = dataFiles.codeCache(dataDir);
  // Each release has another path, and needs nothing of the earlier ones.
  const own = join(caches, hash('sha256', import.meta.url).slice(0, 16));
  if (!existsSync(own)) await rm(caches, { recursive: true, force: true }).catch(() => undefined);
  enableCompileCache(own);
  return flushCompileCache;
}

/** The mesh file is written last. A partly initialised directory passes this check, so that running the command again completes it. */
async function refuseIfInitialised(dataDir: string): Promise<void> {
  if (!existsSync(dataFiles.mesh(dataDir))) return;
  // A damaged file, or one of another format, has an error of its own.
  await readMeshFile(dataDir);
  throw new ShoalError('already-exists', msg('daemon.already-initialised', { dataDir }));
}
