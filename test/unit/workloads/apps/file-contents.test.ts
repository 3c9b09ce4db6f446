import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import type { CatalogRecord } from '../../../../agent/foundation/mesh/core/records/record.ts';
import { rank } from '../../../../agent/foundation/mesh/core/rendezvous.ts';
import type { CallHandler } from '../../../../agent/foundation/mesh/transport.ts';
import { FileContents } from '../../../../agent/workloads/apps/file-contents.ts';
import { appRecords, fileRecords } from '../../../../agent/workloads/apps/records.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import type { HostId } from '../../../../protocol/ids.ts';
import { verbatim } from '../../../../protocol/messages/message.ts';
import { callsOver } from '../../../framework/calls-over.ts';
import { CatalogMember, hostIdOf } from '../../../framework/catalog-member.ts';

const content = Buffer.from('port = 80\n');
const sha256 = createHash('sha256').update(content).digest('hex');
const name = { stack: 'team', app: 'web', sha256 };
const key = fileRecords.key('team', 'web', sha256);
const record = { stack: 'team', app: 'web', sizeBytes: content.length, contentBase64: content.toString('base64') };
const others = ['a', 'b', 'c', 'd', 'e', 'f'].map(hostIdOf);

type Reply = Uint8Array | undefined;

/** Creates one member. `responseOf` simulates the other members, and returns undefined for an unreachable one. */
function world(responseOf: (hostId: HostId, round: number) => Reply = () => undefined) {
  const member = new CatalogMember();
  const asked: HostId[] = [];
  let handler: CallHandler | undefined;
  const contents = new FileContents({
    catalog: member.catalog,
    clock: member.clock,
    aliveIds: () => [hostIdOf('self'), ...others],
    calls: callsOver({
      hostId: hostIdOf('self'),
      handle: (_method, handle) => {
        handler = handle;
      },
      call: async (to) => {
        asked.push(to);
        const response = responseOf(to, Math.ceil(asked.length / 4));
        if (response === undefined) throw new ShoalError('host-unreachable', verbatim('away'));
        return response;
      },
    }),
  });
  const serve = (body: object) => {
    if (handler === undefined) throw new Error('nothing is served');
    return handler(hostIdOf('a'), Buffer.from(JSON.stringify(body)), new AbortController().signal);
  };
  const fetch = async () => {
    const fetching = contents.fetch(name, new AbortController().signal);
    fetching.catch(() => undefined);
    await member.clock.advance(10_000);
    return fetching;
  };
  return { member, contents, asked, serve, fetch };
}

describe('the content of a file', () => {
  it('is read from the local catalog, and served to other members', async () => {
    const { member, fetch, asked, serve } = world();
    await member.put(key, record);
    expect(Buffer.from(await fetch())).toEqual(content);
    expect(asked).toEqual([]);
    expect(Buffer.from(await serve(name))).toEqual(content);
    await expect(serve({ ...name, sha256: 'b'.repeat(64) })).rejects.toMatchObject({ code: 'not-found' });
    await expect(serve({ ...name, sha256: '../x' })).rejects.toMatchObject({ code: 'invalid-request' });
  });

  it('is read from the conflict history if a deletion won against the version that needs it', async () => {
    const { member, contents } = world();
    await member.receive(key, record);
    await member.clock.advance(5);
    const author = hostIdOf('later');
    const hlc = `${member.clock.nowMs().toString(16).padStart(12, '0')}-0000-${author}` as CatalogRecord['hlc'];
    await member.catalog.commit([{ key, hlc, author, deleted: true, value: '', ancestors: [] }]);
    expect(member.catalog.get(key)).toBeUndefined();
    expect(contents.readLocal(name)).toEqual(content);
  });

  it("is otherwise fetched from the app's steward or its successors, ignoring responses with the wrong digest", async () => {
    const ranked = rank(appRecords.key('team', 'web'), others, 4);
    const { fetch, asked } = world((hostId) => (hostId === ranked[2] ? content : Buffer.from('lies')));
    expect(Buffer.from(await fetch())).toEqual(content);
    expect(asked).toEqual(ranked.slice(0, 3));
  });

  it('is requested again if no member has it yet', async () => {
    const { fetch } = world((_hostId, round) => (round < 3 ? undefined : content));
    expect(Buffer.from(await fetch())).toEqual(content);
  });

  it('is reported as not found after a few rounds if no member has it', async () => {
    const { fetch, asked } = world();
    await expect(fetch()).rejects.toMatchObject({ code: 'not-found' });
    expect(asked).toHaveLength(12);
  });

  it('is rejected if it does not match the digest in its key', async () => {
    const { member } = world();
    const forged = { ...record, contentBase64: Buffer.from('lies').toString('base64') };
    await expect(member.put(key, forged)).rejects.toMatchObject({ code: 'invalid-request' });
  });
});
