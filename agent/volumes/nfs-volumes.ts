import { ShoalError } from '../../protocol/errors.ts';
import { msg } from '../../protocol/messages/message.ts';
import type { NfsShare } from '../../protocol/schemas/volume.ts';
import { canonicalJson } from '../lib/core/canonical-json.ts';
import { hashHex } from '../lib/core/hash.ts';
import type { VolumesContext } from './context.ts';
import { driverOptions, portOf } from './core/nfs.ts';

const PROBE_MS = 5_000;

/** Checks that the server accepts connections. Mounting a silent server would hang Docker. @throws ShoalError create-failed */
export async function probeNfs(
  { prober, name: host }: VolumesContext,
  share: NfsShare,
  signal: AbortSignal,
): Promise<void> {
  const { server } = share;
  const port = portOf(share);
  const { isHealthy, detail } = await prober.probe({ kind: 'tcp', address: server, port }, PROBE_MS, signal);
  if (!isHealthy)
    throw new ShoalError(
      'create-failed',
      msg('volumes.nfs-unreachable', { server, port: String(port), host, reason: detail }),
    );
}

/** Creates the Docker volume for a share, and returns its name. That has a hash of the options, because Docker never updates them. */
export async function createNfsVolume(
  context: VolumesContext,
  group: string,
  volume: string,
  share: NfsShare,
  signal: AbortSignal,
): Promise<string> {
  await probeNfs(context, share, signal);
  const options = driverOptions(share);
  const name = `${group}.${volume}.nfs-${hashHex(canonicalJson(options)).slice(0, 8)}`;
  const { isPlain } = await context.engine.createVolume({ name, labels: {}, options }, signal);
  if (isPlain) throw new ShoalError('create-failed', msg('volumes.nfs-name-taken', { name }));
  return name;
}
