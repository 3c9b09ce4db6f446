import { describe, expect, it } from 'vitest';
import { type CommitOptions, Replicator } from '../../../../agent/foundation/catalog/replicator.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { silentLog } from '../../../../agent/foundation/lib/log.ts';
import { stackRecords } from '../../../../agent/workloads/apps/records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { callsOver } from '../../../framework/calls-over.ts';
import { CatalogMember, hostIdOf } from '../../../framework/catalog-member.ts';

type Serve = (body: Uint8Array) => Promise<Uint8Array>;

/** Creates a member and two peers. Each peer can be unreachable, and the member's own disk can fail. */
function world(away: readonly string[] = [], aheadMs = 0, ownFailure?: ShoalError) {
  const startMs = Date.UTC(2030, 0, 1);
  const self = new CatalogMember('self', new FakeClock({ startMs: startMs + aheadMs }));
  const others = ['one', 'two'].map((name) => new CatalogMember(name, new FakeClock({ startMs })));
  const serving = new Map<HostId, Serve>();
  const asked: HostId[] = [];
  const alive = others.map(({ hostId }) => hostId);
  const replicatorOf = (member: CatalogMember) =>
    new Replicator({
      calls: callsOver({
        handle: (_method, handler) => serving.set(member.hostId, (body) => handler(self.hostId, body, abort.signal)),
        call: async (to, _method, body) => {
          asked.push(to);
          if (away.some((name) => hostIdOf(name) === to)) throw new ShoalError('host-unreachable', verbatim('away'));
          return serving.get(to)?.(body) ?? new Uint8Array();
        },
      }),
      catalog:
        member === self && ownFailure !== undefined ? { commit: () => Promise.reject(ownFailure) } : member.catalog,
      others: () => alive,
      log: silentLog,
    });
  const abort = new AbortController();
  const replicator = replicatorOf(self);
  others.forEach(replicatorOf);
  const stack = { id: 'team', name: 'team', createdAt: 'now' };
  const commit = (options?: CommitOptions) =>
    replicator.commit(self.catalog.draft([{ key: stackRecords.key('team'), value: stack }]), options);
  const holders = () =>
    [self, ...others].filter(({ catalog }) => catalog.get(stackRecords.key('team')) !== undefined).map((m) => m.hostId);
  return { self, asked, alive, commit, holders };
}

const [one, two] = [hostIdOf('one'), hostIdOf('two')];

describe('Replicator', () => {
  it('has a write on two disks when it resolves', async () => {
    const { commit, holders, self } = world();
    await commit();
    expect(holders()).toEqual([self.hostId, one]);
  });

  it('tries the next member when one is unreachable', async () => {
    const { commit, holders, self } = world(['one']);
    await commit();
    expect(holders()).toEqual([self.hostId, two]);
  });

  it('changes nothing locally when no other member stored the write', async () => {
    const { commit, holders } = world(['one', 'two']);
    await expect(commit()).rejects.toMatchObject({ code: 'not-replicated' });
    expect(holders()).toEqual([]);
  });

  it('accepts a single copy when it is the only member', async () => {
    const { commit, holders, alive, self } = world();
    alive.length = 0;
    await commit();
    expect(holders()).toEqual([self.hostId]);
  });

  it('accepts a single copy when the last other member dies during the call', async () => {
    const { commit, holders, alive, self, asked } = world(['one', 'two']);
    const push = asked.push.bind(asked);
    asked.push = (...ids) => {
      alive.length = 0;
      return push(...ids);
    };
    await commit();
    expect(holders()).toEqual([self.hostId]);
  });

  it('leaves the second copy to the forwarding member', async () => {
    const { commit, asked, holders, self } = world();
    await commit({ copiesElsewhere: 1 });
    expect(asked).toEqual([]);
    expect(holders()).toEqual([self.hostId]);
  });

  it('does not count a copy on a member that is being evicted', async () => {
    const { commit, asked } = world();
    await commit({ except: one });
    expect(asked).toEqual([two]);
  });

  it('stores both copies on other members when its own disk fails, even if one of them forwarded the request', async () => {
    const { commit, holders, self } = world([], 0, new ShoalError('not-stored', verbatim('No space left on device.')));
    await commit({ copiesElsewhere: 1 });
    expect(holders()).toEqual([one, two]);
    expect(self.catalog.get(stackRecords.key('team'))).toBeUndefined();
  });

  it('fails with the disk error when too few other members are available', async () => {
    const { commit } = world(['two'], 0, new ShoalError('not-stored', verbatim('No space left on device.')));
    await expect(commit()).rejects.toMatchObject({ code: 'not-stored' });
  });

  it('does not treat other errors as a disk failure', async () => {
    const { commit, holders } = world([], 0, new ShoalError('not-ready', verbatim('The store is closed')));
    await expect(commit()).rejects.toMatchObject({ code: 'not-ready' });
    expect(holders()).toEqual([one]);
  });

  it('does not count a copy that a member rejected because its timestamp is in the future', async () => {
    const { commit, holders } = world([], 20 * 60_000);
    await expect(commit()).rejects.toMatchObject({ code: 'not-replicated' });
    expect(holders()).toEqual([]);
  });
});
