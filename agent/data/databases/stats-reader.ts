import { messageOfError } from '../../../protocol/errors.ts';
import { type Message, msg, toDetail } from '../../../protocol/messages/message.ts';
import type { DatabaseRecord, DatabaseStats } from '../../../protocol/schemas/data/database.ts';
import type { Actor } from '../../foundation/catalog/core/permission.ts';
import { currentCopy } from '../../storage/volumes/core/copies.ts';
import { askServer } from './ask-server.ts';
import { parseStats, statsCommandOf } from './core/stats.ts';
import type { DatabasesDeps } from './deps.ts';
import { serverOf } from './server-of.ts';

const TIMEOUT_MS = 5_000;
const CACHED_MS = 5_000;

/** Returns a function that reads a database's statistics. All callers share one query to a server, and its result for a few seconds. */
export function createStatsReader(deps: DatabasesDeps) {
  const cache = new Map<string, Promise<string>>();
  return async (record: DatabaseRecord, actor: Actor): Promise<DatabaseStats> => {
    const { stack, name: app, volume, engine, ha } = record;
    const sizeBytes = currentCopy(deps.records, stack, volume)?.sizeBytes;
    const stored = { ...(sizeBytes !== undefined && { sizeBytes }), replicas: [] };
    const server = serverOf(deps, record, actor);
    if (engine !== 'postgres' || server === undefined) return stored;
    const { containerId } = server;
    const expire = () => deps.clock.after(CACHED_MS, () => cache.delete(containerId));
    const output =
      cache.get(containerId) ??
      askServer(deps, server, statsCommandOf(record), { timeoutMs: TIMEOUT_MS }).finally(expire);
    cache.set(containerId, output);
    const replicas = ha ? deps.hostsApi.containers({ stack, app }).toSorted((a, b) => a.replica - b.replica) : [];
    const failed = (reason: Message) => ({ ...stored, problem: toDetail(reason, 2_048) });
    return output.then(
      (text) => parseStats(text, containerId, replicas) ?? failed(msg('databases.bad-stats')),
      (error: unknown) => failed(messageOfError(error)),
    );
  };
}
