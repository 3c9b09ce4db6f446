import { afterEach, describe, expect, it, vi } from 'vitest';
import { TransferFeed } from '../../../../../agent/images/registry/routes/transfer-feed.ts';
import type { Transfer } from '../../../../../protocol/schemas/images/image.ts';
import { openApi } from '../../../../framework/api-fixture.ts';
import { hostA, hostB } from '../../../../framework/model-world.ts';
import { FakePlatform } from '../../../../framework/platform-fake.ts';
import { waitFor } from '../../../../framework/wait.ts';
import { digestOf } from '../fixtures.ts';

afterEach(() => void vi.useRealTimers());

const transferOf = (number: number, doneBytes = 0): Transfer => ({
  hostId: hostA,
  hostName: 'h1',
  digest: digestOf(number),
  sizeBytes: 1_000,
  doneBytes,
  bytesPerS: 10,
  peers: [{ hostId: hostB, hostName: 'h2', doneBytes }],
  originBytes: 0,
});

describe('transfers', () => {
  it('are listed only on request, because all hosts are asked', async () => {
    const { ask, platform } = await openApi();
    platform.images.allTransfers.push(transferOf(1));
    expect((await ask({ url: '/v1/image-storage' })).json()).toEqual({ hosts: [] });
    expect((await ask({ url: '/v1/image-storage?transfers=true' })).json().transfers).toEqual([transferOf(1)]);
  });

  it('are streamed on connect and on change, and hosts are not polled without a watcher', async () => {
    const { app, ask, platform } = await openApi();
    const { allTransfers } = platform.images;
    for (let number = 1; number <= 201; number++) allTransfers.push(transferOf(number));
    const response = await ask({ url: '/v1/transfers/events', payloadAsStream: true });
    expect(response.headers['content-type']).toBe('text/event-stream');
    let text = '';
    response.stream().on('data', (chunk: Buffer) => {
      text += chunk.toString();
    });
    const sent = () => [...text.matchAll(/^event: transfers\ndata: (.*)$/gm)].map(([, data]) => JSON.parse(data ?? ''));
    await waitFor('the first event', () => sent().length === 1);
    expect(sent()[0]).toMatchObject({ total: 201 });
    expect(sent()[0].items).toHaveLength(200);
    allTransfers.splice(0, 201, transferOf(1, 500));
    await waitFor('the next event', () => sent().length === 2);
    expect(sent()[1]).toEqual({ items: [transferOf(1, 500)], total: 1 });
    await app.close();
  });
});

describe('the feed', () => {
  const watcher = () => ({ next: vi.fn(), end: vi.fn() });

  it('polls once a second for all watchers, and stops when the last one leaves', async () => {
    vi.useFakeTimers();
    const platform = new FakePlatform();
    const { images } = platform;
    const feed = new TransferFeed(platform);
    const [first, second] = [watcher(), watcher()];
    const unwatch = [feed.watch(first), feed.watch(second)];
    await vi.advanceTimersByTimeAsync(0);
    expect(images.transferPolls).toBe(1);
    await vi.advanceTimersByTimeAsync(3_000);
    expect(images.transferPolls).toBe(4);
    expect(first.next).toHaveBeenCalledTimes(4);
    expect(second.next).toHaveBeenCalledTimes(4);
    for (const stop of unwatch) stop();
    expect(vi.getTimerCount()).toBe(0);
    await vi.advanceTimersByTimeAsync(3_000);
    expect(images.transferPolls).toBe(4);
  });

  it('waits for a slow response before it polls again', async () => {
    vi.useFakeTimers();
    const platform = new FakePlatform();
    let asked = 0;
    let response = () => {};
    platform.images.transfers = () => {
      asked++;
      return new Promise((resolve) => {
        response = () => resolve([]);
      });
    };
    const one = watcher();
    const unwatch = new TransferFeed(platform).watch(one);
    await vi.advanceTimersByTimeAsync(5_000);
    expect(asked).toBe(1);
    response();
    await vi.advanceTimersByTimeAsync(1_000);
    expect([asked, one.next.mock.calls.length]).toEqual([2, 1]);
    unwatch();
    response();
    await vi.advanceTimersByTimeAsync(5_000);
    expect(asked).toBe(2);
  });

  it('ends all streams when a poll fails', async () => {
    vi.useFakeTimers();
    const platform = new FakePlatform();
    platform.images.transfers = () => Promise.reject(new Error('gone'));
    const one = watcher();
    new TransferFeed(platform).watch(one);
    await vi.advanceTimersByTimeAsync(0);
    expect(one.end).toHaveBeenCalledOnce();
    expect(vi.getTimerCount()).toBe(0);
  });
});
