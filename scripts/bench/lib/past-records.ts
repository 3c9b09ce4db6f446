import { createHash } from 'node:crypto';
import { ownerRecords, teamRecords } from '../../../agent/foundation/access/records.ts';
import { eventRecords } from '../../../agent/foundation/events/records.ts';
import { formatHlc } from '../../../agent/foundation/mesh/core/records/hlc.ts';
import type { CatalogRecord } from '../../../agent/foundation/mesh/core/records/record.ts';
import { manifestRecords } from '../../../agent/images/registry/records.ts';
import { appRecords, stackRecords } from '../../../agent/workloads/apps/records.ts';
import type { Digest } from '../../../protocol/digest.ts';
import { type HostId, newId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';

/** About the pace of `images-soak`. */
const RECORD_EVERY_MS = 500;
const author = '12D3KooW'.padEnd(52, 'a') as HostId;

const stamp = (ms: number) => formatHlc({ ms, counter: 0, author });
const digestOf = (ms: number) => `sha256:${createHash('sha256').update(`${ms}`).digest('hex')}` as Digest;

const momentsBefore = (nowMs: number, count: number): readonly number[] =>
  Array.from({ length: count }, (_, index) => nowMs - index * RECORD_EVERY_MS);

/** Returns the maximum number of image tombstones that a catalog keeps. The newest is dated `nowMs`. */
export const pastTombstones = (nowMs: number): readonly CatalogRecord[] =>
  momentsBefore(nowMs, limits.tombstones).map((ms) => {
    const key = manifestRecords.key('team/app', digestOf(ms));
    return { key, hlc: stamp(ms), author, deleted: true, value: '', ancestors: [stamp(ms - 1)] };
  });

/** Returns the maximum number of push events that a catalog keeps. The newest is dated `nowMs`. */
export const pastEvents = (nowMs: number): readonly CatalogRecord[] =>
  momentsBefore(nowMs, limits.events).map((ms) => {
    const id = newId('event', ms, Math.random);
    const at = new Date(ms).toISOString();
    const event = { kind: 'image.pushed', message: `team/app@${digestOf(ms)}`, actor: 'admin', id, at, source: author };
    return {
      key: eventRecords.key(id),
      hlc: stamp(ms),
      author,
      deleted: false,
      value: JSON.stringify(event),
      ancestors: [],
    };
  });

/** Returns teams that each own a stack with one app. */
export const pastTeams = (nowMs: number, count: number): readonly CatalogRecord[] =>
  momentsBefore(nowMs, count).flatMap((ms, index) => {
    const name = `other${index}`;
    const createdAt = new Date(ms).toISOString();
    const app = { stack: name, name: 'web', uid: name, state: 'active', latestVersion: 0, deployments: [] };
    return Object.entries({
      [teamRecords.key(name)]: { name, createdAt },
      [stackRecords.key(name)]: { id: name, name, createdAt },
      [ownerRecords.key('stack', name)]: { kind: 'stack', name, team: name, createdAt },
      [appRecords.key(name, app.name)]: { ...app, createdAt, updatedAt: createdAt },
    }).map(([key, value]) => ({
      key,
      hlc: stamp(ms),
      author,
      deleted: false,
      value: JSON.stringify(value),
      ancestors: [],
    }));
  });
