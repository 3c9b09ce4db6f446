import Type from 'typebox';
import { Check } from 'typebox/value';
import { HostIdSchema } from '../../protocol/schemas/foundation/common.ts';
import type { RecoveryService } from '../foundation/hosts/recovery-service.ts';
import { Addresses } from '../foundation/hosts/recovery-service.ts';
import { tryJson } from '../foundation/lib/core/try-json.ts';
import { readIfPresent, writePrivateFile } from '../foundation/lib/local-files.ts';
import type { Log } from '../foundation/lib/log.ts';
import { systemClock } from '../foundation/lib/system-clock.ts';
import { identifyHost } from '../foundation/mesh/libp2p/identify-host.ts';
import type { PeerAddresses } from '../foundation/mesh/transport.ts';
import type { AgentConfig } from './config.ts';
import { dataFiles } from './data-dir.ts';

const REFRESH_MS = 5_000;

const PeersFile = Type.Array(Type.Object({ hostId: HostIdSchema, addresses: Addresses }));

/**
 * Returns the members in `peers.json` in random order, preceded by those that respond at an address in `SHOAL_PEERS`.
 * A host that is not in the file is never trusted, whatever its address.
 */
export async function readKnownPeers({ dataDir, peers }: AgentConfig): Promise<PeerAddresses[]> {
  const known = parsePeers(await readIfPresent(dataFiles.peers(dataDir)));
  const configured = await Promise.all(
    peers.map(async (address) => {
      const found = await identifyHost(address);
      return known.filter(({ hostId }) => hostId === found).map(({ hostId }) => ({ hostId, addresses: [address] }));
    }),
  );
  const first = Math.floor(systemClock.random() * known.length);
  return [...configured.flat(), ...known.slice(first), ...known.slice(0, first)];
}

function parsePeers(bytes: Buffer | undefined): readonly PeerAddresses[] {
  const value = tryJson(bytes?.toString() ?? '[]');
  return Check(PeersFile, value) ? value : [];
}

/** Writes `peers.json`. It is outside the database, so that a host with a damaged database can still find its peers. */
export const writeKnownPeers = (dataDir: string, members: readonly PeerAddresses[]): Promise<void> =>
  writePrivateFile(dataFiles.peers(dataDir), JSON.stringify(members));

/** Keeps `peers.json` up to date, and contacts each address in `SHOAL_PEERS` until its host is alive. Returns a function that stops. */
export function maintainPeers(config: AgentConfig, recovery: RecoveryService, log: Log): () => Promise<void> {
  const pending = new Set(config.peers);
  let saved = '';
  let running: Promise<void> | undefined;
  const save = async (): Promise<void> => {
    const members = recovery.members();
    const text = JSON.stringify(members);
    if (text !== saved) await writeKnownPeers(config.dataDir, members);
    saved = text;
  };
  const contact = async (address: string): Promise<void> => {
    const hostId = await identifyHost(address);
    if (hostId !== undefined && recovery.reconnect(hostId, address)) pending.delete(address);
  };
  const logFailure = (error: unknown) => log.warn({ error }, 'cannot update the addresses of peers');
  const refresh = (): void => {
    const steps = () => [save(), ...[...pending].map(contact)].map((step) => step.catch(logFailure));
    running ??= Promise.all(steps()).then(() => {
      running = undefined;
    });
  };
  refresh();
  const cancel = systemClock.every(REFRESH_MS, refresh);
  return async () => {
    cancel();
    await running;
    await save().catch(logFailure);
  };
}
