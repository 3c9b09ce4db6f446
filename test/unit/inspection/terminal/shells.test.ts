import { once } from 'node:events';
import { describe, expect, it } from 'vitest';
import type { Shells } from '../../../../agent/inspection/terminal/shells.ts';
import { limits } from '../../../../protocol/limits.ts';
import { shellsOfHost } from '../../../framework/memory-shells.ts';
import { waitFor } from '../../../framework/wait.ts';

const HOUR_MS = 3_600_000;

/** Tests that the limit counts open shells only. An ended shell stays listed, but never blocks a new one. */
describe('shells of a host', () => {
  it('are rejected above the limit, and accepted again as soon as one has ended', async () => {
    const { shells, open } = shellsOfHost();
    const opened = await Promise.all(Array.from({ length: limits.shells }, () => open()));
    const refusal = {
      code: 'rate-limited',
      message: expect.stringContaining('No more shells are available on this host: 128 are in use'),
    };
    await expect(open()).rejects.toMatchObject(refusal);
    const [first, second] = opened;
    await expect(shells.close(first?.id ?? '', 'another-container')).rejects.toMatchObject({ code: 'not-found' });
    await shells.close(first?.id ?? '');
    await shells.close(second?.id ?? '');
    await waitFor('them to end', () => shells.list('ct_1').filter(({ state }) => state === 'ended').length === 2);
    await open();
    expect(shells.list('ct_1').map(({ id }) => id)).not.toContain(first?.id);
    expect(shells.list('ct_1').map(({ id }) => id)).toContain(second?.id);
    await open();
    await expect(open()).rejects.toMatchObject(refusal);
    await shells.stop();
  });
});

describe('shells that are opened concurrently', () => {
  it('start a few at a time, so that Docker does not time out', async () => {
    const { shells, engine, open } = shellsOfHost();
    const ready = Promise.withResolvers<void>();
    engine.ready = ready.promise;
    const opened = Promise.all(Array.from({ length: 100 }, () => open()));
    await waitFor('the first ones to start', () => engine.starting > 0);
    expect(engine.starting).toBe(8);
    ready.resolve();
    expect(new Set((await opened).map(({ id }) => id)).size).toBe(100);
    await shells.stop();
  });
});

describe('shells that are still queued when the agent stops', () => {
  it('never start, because nothing would end them', async () => {
    const { shells, engine, open } = shellsOfHost();
    const ready = Promise.withResolvers<void>();
    engine.ready = ready.promise;
    const opened = Promise.allSettled(Array.from({ length: 20 }, () => open()));
    await waitFor('the first ones to start', () => engine.starting === 8);
    await shells.stop();
    ready.resolve();
    const refused = (await opened).filter(({ status }) => status === 'rejected');
    expect(refused).toHaveLength(12);
    expect(refused[0]).toMatchObject({ reason: { code: 'interrupted' } });
  });
});

describe('an idle shell', () => {
  it('stays open while it has a viewer, and for two more hours', async () => {
    const { shells, open, attach, clock } = shellsOfHost();
    const { id } = await open();
    const session = () => shells.list('ct_1')[0];
    const viewer = attach(id, 'admin');
    await clock.advance(5 * HOUR_MS);
    expect(session()).toMatchObject({ state: 'open', viewers: 1 });
    viewer.destroy();
    await waitFor('them to be gone', () => session()?.viewers === 0);
    await clock.advance(2 * HOUR_MS - 1);
    expect(session()?.state).toBe('open');
    await clock.advance(10_000);
    expect(session()?.state).toBe('ended');
    await shells.stop();
  });
});

describe('a shell that another user joins', () => {
  it('records one event per user, however often they attach', async () => {
    const { shells, open, attach, events } = shellsOfHost();
    const { id } = await open('bob');
    for (const who of ['bob', 'ann', 'ann']) attach(id, who);
    expect(events).toEqual(['shell.opened bob', 'shell.joined ann']);
    await shells.stop();
  });
});

describe('a user whose token is revoked', () => {
  const states = (shells: Shells) =>
    Object.fromEntries(shells.list('ct_1').map(({ openedBy, state }) => [openedBy, state]));

  it('loses their shells, including one that is still starting, while other users keep theirs', async () => {
    const { shells, open, revoked } = shellsOfHost();
    await Promise.all([open('ann'), open('bob')]);
    revoked.add('ann').add('late');
    shells.endRevoked();
    await open('late');
    await waitFor('their end', () => states(shells).ann === 'ended' && states(shells).late === 'ended');
    expect(states(shells).bob).toBe('open');
    await shells.stop();
  });

  it("is disconnected from other users' shells, and can no longer use tickets", async () => {
    const { shells, open, attach, revoked } = shellsOfHost();
    const { id } = await open('bob');
    const [anns, bobs] = [attach(id, 'ann'), attach(id, 'bob')];
    const { ticket } = shells.ticket(id, { id: 'ann' });
    revoked.add('ann');
    shells.endRevoked();
    await once(anns, 'end');
    expect(() => shells.redeem(id, ticket)).toThrow(expect.objectContaining({ code: 'forbidden' }));
    expect(bobs.readableEnded).toBe(false);
    await shells.stop();
  });
});
