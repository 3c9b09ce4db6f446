import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { waitFor } from '../../../framework/wait.ts';
import { ask, introduce, randomBlob, World } from './world.ts';

const MiB = 1_048_576;
const never = new AbortController().signal;

describe('piece transfer between two members', () => {
  let world: World;
  beforeEach(() => {
    world = new World();
  });
  afterEach(() => world.close());

  it('transfers every piece of a blob, including the short last one', async () => {
    const { sender, receiver } = await world.pair();
    const blob = randomBlob(3 * MiB + 12_345);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    const pieces = sender.store.pieces(blob.digest);
    const got = await Promise.all(pieces.map((n) => receiver.client.fetchPiece(ask(sender, blob, n), never)));
    expect(got.every(({ ok }) => ok)).toBe(true);
    expect(receiver.store.bytes(blob.digest).equals(blob.bytes)).toBe(true);
    expect(sender.server.stats).toEqual({ uploadedBytes: blob.bytes.length, uploadsOpen: 0 });
    expect(receiver.client.stats).toEqual({ downloadedBytes: blob.bytes.length, wastedBytes: 0 });
  });

  it('transfers the single piece of an empty blob', async () => {
    const { sender, receiver } = await world.pair();
    const blob = randomBlob(0);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, 0);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toEqual({ ok: true, bytes: 0 });
  });

  it('transfers the available pieces of a partial blob and reports the others as absent', async () => {
    const { sender, receiver } = await world.pair();
    const blob = randomBlob(1 * MiB);
    sender.store.set(blob.digest, 2, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 1), never)).toEqual({ ok: false, reason: 'absent' });
    expect(await receiver.client.fetchPiece(ask(sender, blob, 2), never)).toMatchObject({ ok: true });
    const other = randomBlob(1 * MiB);
    expect(await receiver.client.fetchPiece(ask(sender, other, 0), never)).toEqual({ ok: false, reason: 'absent' });
  });

  it('reports not-stored when the local store is full', async () => {
    const { sender, receiver } = await world.pair();
    const blob = randomBlob(1_000);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    receiver.store.isFull = true;
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toEqual({ ok: false, reason: 'not-stored' });
    expect(receiver.client.stats.wastedBytes).toBe(1_000);
  });

  it('skips addresses that are unreachable or belong to another host', async () => {
    const { sender, receiver } = await world.pair();
    const blob = randomBlob(1_000);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    const request = ask(sender, blob, 0);
    // Nothing listens on this address, because the test servers bind only to 127.0.0.1.
    const from = { ...request.from, addresses: ['127.0.0.2', 'no-such-host.invalid', '127.0.0.1'] };
    expect(await receiver.client.fetchPiece({ ...request, from }, never)).toMatchObject({ ok: true });
  });

  it('reconnects after the peer closed an idle connection', async () => {
    const { sender, receiver } = await world.pair();
    const blob = randomBlob(1 * MiB);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toMatchObject({ ok: true });
    sender.server.setMembers([]);
    introduce(sender, receiver);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 1), never)).toMatchObject({ ok: true });
  });

  it('respects the bandwidth limits of both sides and applies a new limit immediately', async () => {
    const clock = new FakeClock();
    const { sender, receiver } = await world.pair(clock);
    const blob = randomBlob(256 * 1_024);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    sender.caps.upload.setRate(10_000);
    const got = receiver.client.fetchPiece(ask(sender, blob, 0), never);
    await waitFor('the upload to wait for its turn', () => sender.caps.upload.waiting === 1);
    await clock.advance(1_000);
    await waitFor('the upload to wait again', () => sender.caps.upload.waiting === 1);
    expect(sender.server.stats.uploadedBytes).toBeLessThanOrEqual(11_024);
    receiver.caps.download.setRate(1_024);
    sender.caps.upload.setRate(undefined);
    await waitFor('the download to wait for its turn', () => receiver.caps.download.waiting === 1);
    // Waiting for our own bandwidth limit is not a stall.
    await clock.advance(10_000);
    receiver.caps.download.setRate(undefined);
    expect(await got).toMatchObject({ ok: true });
  });

  it('finishes a piece only after all of it has passed the download limit', async () => {
    const { sender, receiver } = await world.pair(new FakeClock());
    const blob = randomBlob(10_000);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    receiver.caps.download.setRate(1_024);
    const cancel = new AbortController();
    const got = receiver.client.fetchPiece(ask(sender, blob, 0), cancel.signal);
    await waitFor('all bytes to wait for their turn', () => receiver.caps.download.waiting === 1);
    cancel.abort();
    expect(await got).toEqual({ ok: false, reason: 'cancelled' });
    receiver.caps.download.setRate(undefined);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toMatchObject({ ok: true });
  });

  it('cancels a fetch immediately and can fetch again', async () => {
    const { sender, receiver } = await world.pair();
    const blob = randomBlob(256 * 1_024);
    sender.store.fill(blob.digest, blob.bytes);
    receiver.store.open(blob.digest, blob.bytes.length);
    sender.caps.upload.setRate(1_024);
    const cancel = new AbortController();
    const got = receiver.client.fetchPiece(ask(sender, blob, 0), cancel.signal);
    await waitFor('the upload to begin', () => sender.server.stats.uploadsOpen === 1);
    cancel.abort();
    expect(await got).toEqual({ ok: false, reason: 'cancelled' });
    await waitFor('the upload to end', () => sender.server.stats.uploadsOpen === 0);
    sender.caps.upload.setRate(undefined);
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), cancel.signal)).toMatchObject({
      reason: 'cancelled',
    });
    expect(await receiver.client.fetchPiece(ask(sender, blob, 0), never)).toMatchObject({ ok: true });
  });
});
