import { isIP } from 'node:net';
import { ShoalError } from '../../../protocol/errors.ts';
import { allowsDestination } from '../../../protocol/foundation/egress.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { NfsShare } from '../../../protocol/schemas/storage/volume.ts';
import { ownerOf } from '../../foundation/access/core/access.ts';
import { allowListOf } from '../../foundation/access/core/allow-lists.ts';
import { canonicalJson } from '../../foundation/lib/core/canonical-json.ts';
import { hashHex } from '../../foundation/lib/core/hash.ts';
import { stackLabels } from '../../workloads/runtime/labels.ts';
import type { VolumesContext } from './context.ts';
import { driverOptions, portOf } from './core/nfs.ts';

const PROBE_MS = 5_000;

/** Checks that the server accepts connections. Mounting a silent server would hang Docker. @throws ShoalError create-failed */
async function probeNfs({ prober, name: host }: VolumesContext, share: NfsShare, signal: AbortSignal): Promise<void> {
  const { server } = share;
  const port = portOf(share);
  const { isHealthy, detail } = await prober.probe({ kind: 'tcp', address: server, port }, PROBE_MS, signal);
  if (!isHealthy)
    throw new ShoalError(
      'create-failed',
      msg('volumes.nfs-unreachable', { server, port: String(port), host, reason: detail }),
    );
}

/** Returns the addresses of a share's server. @throws ShoalError invalid-request if the stack's containers could not reach it */
export function resolveNfsServer(
  { records, prober }: VolumesContext,
  stack: string,
  share: NfsShare,
): Promise<readonly string[]> {
  const allowList = allowListOf(records, 'team', ownerOf(records, 'stack', stack));
  return prober.resolve({ host: share.server, port: portOf(share), allowList });
}

/**
 * Returns the forms of a share that Docker may mount. For a team they have checked addresses, because Docker would resolve a name
 * again. An address was checked when the volume was created, unless a mesh admin chose it.
 */
async function pinnedShares(
  { records, prober, name }: VolumesContext,
  stack: string,
  share: NfsShare,
): Promise<readonly [NfsShare, ...NfsShare[]]> {
  const team = ownerOf(records, 'stack', stack);
  const host = share.server;
  const port = portOf(share);
  const allowList = allowListOf(records, 'team', team);
  const isFixed = isIP(host) !== 0 || host === 'localhost';
  if (team === undefined || (isFixed && allowsDestination(allowList, host, port))) return [share];
  const addresses = await prober.resolve({ host, port, allowList }).catch((cause: unknown) => {
    throw cause instanceof ShoalError ? new ShoalError('create-failed', cause.codedMessage, { cause }) : cause;
  });
  const [first, ...others] = addresses.map((server) => ({ ...share, server }));
  if (first !== undefined) return [first, ...others];
  throw new ShoalError(
    'create-failed',
    msg('volumes.nfs-unreachable', { server: host, port: String(port), host: name, reason: 'ENOTFOUND' }),
  );
}

/** The name of a Docker volume ends with a hash of its options, because Docker never updates them. */
const suffixOf = (share: NfsShare): string => `.nfs-${hashHex(canonicalJson(driverOptions(share))).slice(0, 8)}`;

/** Checks that the server of an existing Docker volume is still allowed, and responds. @throws ShoalError create-failed */
export async function checkNfsVolume(
  context: VolumesContext,
  stack: string,
  dockerName: string,
  share: NfsShare,
  signal: AbortSignal,
): Promise<void> {
  const pinned = await pinnedShares(context, stack, share);
  // A container from before its stack had a team mounts the name.
  const mounted = dockerName.endsWith(suffixOf(share))
    ? pinned[0]
    : pinned.find((each) => dockerName.endsWith(suffixOf(each)));
  if (mounted === undefined && pinned[0] !== share)
    throw new ShoalError('create-failed', msg('volumes.nfs-moved', { server: share.server }));
  await probeNfs(context, mounted ?? share, signal);
}

/** Creates the Docker volume for a share, and returns its name. */
export async function createNfsVolume(
  context: VolumesContext,
  stack: string,
  volume: string,
  share: NfsShare,
  signal: AbortSignal,
): Promise<string> {
  const [pinned] = await pinnedShares(context, stack, share);
  await probeNfs(context, pinned, signal);
  const options = driverOptions(pinned);
  const name = `${stack}.${volume}${suffixOf(pinned)}`;
  const labels = stackLabels(context.records, stack);
  const { isPlain } = await context.engine.createVolume({ name, labels, options }, signal);
  if (isPlain) throw new ShoalError('create-failed', msg('volumes.nfs-name-taken', { name }));
  return name;
}
