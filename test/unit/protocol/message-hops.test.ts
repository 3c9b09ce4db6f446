import { describe, expect, it } from 'vitest';
import { EventRecorder } from '../../../agent/foundation/events/event-recorder.ts';
import { eventRecords } from '../../../agent/foundation/events/records.ts';
import { decodeReply, encodeReply } from '../../../agent/foundation/mesh/libp2p/envelope.ts';
import { pack, unpack } from '../../../agent/images/registry/thread/messages.ts';
import { bidCodec } from '../../../agent/workloads/placement/auction-codec.ts';
import type { Bid } from '../../../agent/workloads/placement/core/types.ts';
import { ShoalError } from '../../../protocol/errors.ts';
import { problemOf } from '../../../protocol/foundation/problem.ts';
import { shoal } from '../../../protocol/generated/wire.js';
import { type HostId, newId, type ReservationId } from '../../../protocol/ids.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import type { AppOperationRecord, Refusal } from '../../../protocol/schemas/foundation/operation.ts';
import { deploy, openApi } from '../../framework/api-fixture.ts';
import { CatalogMember } from '../../framework/catalog-member.ts';
import { offer } from '../workloads/placement/fixtures.ts';

const message = msg('common.lines', { lines: [msg('placement.cores', { count: 2 }), 'text', 7] });
const error = new ShoalError('conflict', message, { fieldErrors: [{ pointer: '/name', detail: message }] });
const codedError = { message: '2 cores\ntext\n7', codedMessage: message, fieldErrors: error.fieldErrors };
const hostId = 'a'.repeat(52) as HostId;
const refusal: Refusal = {
  hostId,
  hostName: 'a',
  rule: 'cordoned',
  ...toDetail(message),
  numbers: {},
  transient: false,
};

describe('a coded message survives', () => {
  it('a call between agents', () => {
    expect(decodeReply(encodeReply({ ok: false, error }))).toMatchObject({ error: codedError });
  });

  it('a call to the image thread', () => {
    expect(unpack(structuredClone(pack(error)))).toMatchObject(codedError);
  });

  it('a bid', () => {
    const reservationId = newId<ReservationId>('reservation', 0, () => 0);
    const bids: Bid[] = [
      { ok: false, refusal },
      { ok: true, offer: offer('a', { hostId, reservationId, limitedBy: refusal }) },
    ];
    for (const bid of bids) expect(bidCodec.decode(bidCodec.encode(bid))).toEqual(bid);
  });

  it('the event timeline', async () => {
    const { catalog, clock, hostId, log } = new CatalogMember();
    const recorder = new EventRecorder({ catalog, clock, hostId, log });
    recorder.record({ kind: 'test.happened', message });
    await recorder.stop();
    expect(catalog.list(eventRecords.prefix())).toMatchObject([
      { value: { message: error.message, codedMessage: message } },
    ]);
  });

  it('an API response', async () => {
    const { ask, platform } = await openApi();
    const { id } = (await deploy(ask)).json();
    const problem = problemOf('unplaceable', message);
    platform.world.change<AppOperationRecord>(`operations/${id}`, { problem });
    expect((await ask({ url: `/v1/operations/${id}` })).json().problem).toEqual(problem);
  });
});

it.each(['{"code":"future.code","params":{}}', '{"code":1}', 'not JSON'])(
  'an error from another agent keeps its English text if its coded form is %s',
  (codedDetail) => {
    const bytes = shoal.call.CallReply.encode({ error: { code: 'conflict', detail: 'as sent', codedDetail } }).finish();
    expect(decodeReply(bytes)).toMatchObject({ error: { code: 'conflict', message: 'as sent' } });
  },
);
