import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import type { Incident } from '../../../../agent/health/notifications/core/incidents.ts';
import { advance } from '../../../../agent/health/notifications/delivery/core/advance.ts';
import { emptyState, nextOf, sizeBytesOf } from '../../../../agent/health/notifications/delivery/core/queue.ts';
import type { Situation, VolumeFacts } from '../../../../agent/health/notifications/delivery/core/situation.ts';
import { limits } from '../../../../protocol/limits.ts';
import type { Silence } from '../../../../protocol/schemas/health/silence.ts';

const lost: Incident = { id: 'H2', kind: 'host.lost', message: 'Host h2 is not responding', hostId: 'H2' };
const ofApp = (kind: string, stack: string, app: string): Incident => {
  return { id: `${kind}/${stack}/${app}`, kind, stack, app, message: `${kind} ${stack}/${app}` };
};
const failure = (id: string, stack: string, kind = 'job.failed', message = id): Incident => {
  return { id, kind, stack, message, at: '2026-01-01T00:00:00.000Z' };
};
const silence = (scope: object): Silence => ({
  id: '',
  reason: '',
  createdBy: '',
  createdAt: '',
  expiresAt: '',
  ...scope,
});
const volume = (role: VolumeFacts['role']): VolumeFacts => {
  return { stack: 'shop', name: 'data', role, apps: ['shop/db'], clientStacks: ['shop', 'blog'] };
};
const dbDown = ofApp('app.down', 'shop', 'db');

/** One channel whose receiver is down, so that its queue shows every message. Each stack belongs to the team with its name. */
class Channel {
  state = emptyState;
  #nowMs = 0;
  situation: Partial<Situation> = {};

  get titles(): string[] {
    return this.state.queue.map(({ notification }) => notification.title);
  }

  /** Lets the incidents last for some seconds. */
  pass(seconds: number, ...incidents: readonly Incident[]): this {
    for (let left = seconds; left > 0; left -= 10) {
      this.#nowMs += 10_000;
      const nowMs = this.#nowMs;
      this.state = advance(this.state, {
        nowMs,
        lastLookMs: nowMs,
        team: undefined,
        incidents,
        silences: [],
        minoritySender: undefined,
        ageMs: (atMs) => nowMs - atMs,
        teamOf: (stack) => stack,
        hostOf: () => ({ name: 'h2', isUp: true, apps: ['shop/db'], volumes: [volume('current')] }),
        appOf: () => undefined,
        ...this.situation,
      });
    }
    return this;
  }

  /** Lets time pass in which no sender looks. */
  skip(seconds: number): this {
    this.#nowMs += seconds * 1_000;
    return this;
  }

  with(situation: Partial<Situation>): this {
    this.situation = situation;
    return this;
  }
}

it('waits at most 150 s for a failover that does not happen', () => {
  const hostOf = () => ({ name: 'h2', isUp: false, apps: [], volumes: [volume('failing-over')] });
  const channel = new Channel().with({ hostOf }).pass(150, lost, dbDown);
  expect(channel.titles).toEqual([]);
  expect(channel.pass(10, lost, dbDown).state.queue).toMatchObject([{ notification: { incidents: [lost, dbDown] } }]);
});

it('reports a condition that ended while no sender was looking, unless a successor took over within the grace period', () => {
  const interrupted = () => new Channel().pass(10, dbDown).skip(60);
  expect(interrupted().pass(140).titles).toEqual([dbDown.message, `Resolved: ${dbDown.message}`]);
  expect(interrupted().with({ lastLookMs: 20_000 }).pass(140).titles).toEqual([]);
});

it('folds the later effects of a loss into the message about its end', () => {
  const errors = ofApp('route.errors', 'blog', 'web');
  const stale = { id: 'standby/shop/data', kind: 'standby.stale', stack: 'shop', hostId: 'H2', message: '' };
  const channel = new Channel().pass(60, lost).pass(120, lost, errors).pass(3_600, lost, stale).pass(140);
  expect(channel.titles).toEqual(['Host h2 was lost', 'Resolved: host h2 is back']);
  expect(channel.state.queue[1]?.notification.incidents).toMatchObject([lost, errors, stale]);
  expect(channel.state.alerts).toEqual([]);
});

it('lists a condition with its lost host, although it had appeared briefly without a cause', () => {
  const missing = ofApp('database.replica-missing', 'shop', 'db');
  const caused = { ...missing, hostId: 'H2' };
  const channel = new Channel().pass(10, missing).pass(60).pass(60, lost, caused);
  expect(channel.state.queue).toMatchObject([{ notification: { incidents: [lost, caused] } }]);
});

it.each([
  ['an app that has nothing to do with the host', 0, ofApp('app.down', 'wiki', 'web'), 40],
  ['an app that goes down after the message', 60, dbDown, 40],
  ['errors that begin much later', 600, ofApp('route.errors', 'shop', 'web'), 40],
  ['errors that do not end', 60, ofApp('route.errors', 'shop', 'web'), 440],
  ['a later failover', 60, failure('failover', 'shop', 'volume.failed-over'), 10],
])('does not let a lost host hide %s', (_name, afterS, incident, withinS) => {
  expect(new Channel().pass(afterS, lost).pass(withinS, lost, incident).titles).toContain(incident.message);
});

it('does not say that a host is back when it goes from shut down to lost', () => {
  const shutDown = { ...lost, id: 'shut-down/H2', kind: 'host.shut-down' };
  const channel = new Channel().pass(60, shutDown).pass(600, lost);
  expect(channel.titles).toEqual(['Host h2 shut down', 'Host h2 was lost']);
  expect(channel.pass(140).titles.slice(2)).toEqual(['Resolved: host h2 is back']);
});

it('sends six messages about a condition that flaps for four hours', () => {
  const channel = new Channel();
  for (let round = 0; round < 48; round++) channel.pass(60, dbDown).pass(240);
  expect(channel.titles).toHaveLength(5);
  expect(channel.pass(1_800).titles.slice(5)).toEqual([`Resolved: ${dbDown.message}`]);
});

it.each([{}, { stack: 'shop' }, { stack: 'shop', app: 'db' }, { alertKind: 'app.down' }, { team: 'shop' }])(
  'sends an alert that still fires when the silence %j ends, and nothing about one that has ended',
  (scope) => {
    const silenced = () => new Channel().with({ silences: [silence(scope)] }).pass(600, dbDown);
    expect(silenced().pass(10).with({}).pass(600).titles).toEqual([]);
    expect(silenced().with({}).pass(10, dbDown).titles).toEqual([dbDown.message]);
  },
);

it('silences the effects of a silenced host, but neither a loss of data nor other alerts', () => {
  const incidents = [lost, dbDown, failure('failover', 'shop', 'volume.failed-over'), ofApp('app.down', 'wiki', 'web')];
  const channel = new Channel().with({ silences: [silence({ host: { id: 'H2' } })] }).pass(600, ...incidents);
  expect(channel.titles).toEqual(['failover', 'app.down wiki/web']);
  expect(
    channel
      .with({})
      .pass(10, ...incidents)
      .titles.slice(2),
  ).toEqual(['Host h2 was lost']);
});

it('fits in a record, drops only the messages of the team that floods it, and says so', () => {
  const down = Array.from({ length: 280 }, (_, n) => ({
    ...ofApp('app.down', 'red', `a${n}`),
    message: '中'.repeat(2_000),
  }));
  const channel = new Channel().pass(10, failure('before', 'blue'));
  for (let round = 0; round < 8; round++) {
    const failures = down.slice(0, 20).map(({ id, message }) => failure(id + round, 'red', 'job.failed', message));
    channel.pass(10, ...down, ...failures, dbDown);
  }
  expect(sizeBytesOf(channel.state)).toBeLessThan(limits.recordBytes - 1_000);
  expect(channel.titles).toEqual(expect.arrayContaining(['before', dbDown.message]));
  expect(nextOf(channel.state)?.notes.join()).toMatch(/dropped.*: [1-9]/);
});

it('names every condition that lasts, and keeps nothing once all have ended', async () => {
  const all = [lost, dbDown, ofApp('route.errors', 'shop', 'web'), ofApp('app.down', 'wiki', 'web')];
  const phases = fc.array(fc.tuple(fc.integer({ min: 10, max: 300 }), fc.subarray(all)), { maxLength: 8 });
  await fc.assert(
    fc.property(phases, fc.subarray(all), (earlier, lasting) => {
      const channel = new Channel();
      for (const [seconds, incidents] of earlier) channel.pass(seconds, ...incidents);
      const messages = channel.pass(600, ...lasting).state.queue.map(({ notification }) => notification);
      for (const { id } of lasting)
        expect(messages.findLast(({ incidents }) => incidents.some((each) => each.id === id))?.state).toBe('firing');
      expect(channel.pass(2_000).state.alerts).toEqual([]);
    }),
    { numRuns: 30 },
  );
});

it('neither ends nor begins an alert that a worse one includes', () => {
  const degraded = ofApp('app.degraded', 'shop', 'db');
  const included = { ...degraded, isIncluded: true };
  expect(new Channel().pass(60, degraded).pass(600, included, dbDown).pass(200).titles).toEqual([
    'app.degraded shop/db',
    'app.down shop/db',
    'Resolved: app.degraded shop/db (and 1 more)',
  ]);
  expect(new Channel().pass(600, included, dbDown).titles).toEqual(['app.down shop/db']);
});

it.each([
  ['app.degraded', 'app.down'],
  ['app.memory', 'app.out-of-memory'],
  ['backup.low-space', 'backup.overdue'],
  ['database.replica-missing', 'database.writes-wait'],
  ['standby.degraded', 'standby.stale'],
])('does not report %s as resolved when it becomes %s', (mild, worse) => {
  const [before, after] = [ofApp(mild, 'shop', 'db'), ofApp(worse, 'shop', 'db')];
  const channel = new Channel().pass(60, before).pass(600, after);
  expect(channel.titles).toEqual([before.message, after.message]);
  expect(channel.pass(200).titles.slice(2)).toEqual([`Resolved: ${before.message} (and 1 more)`]);

  const elsewhere = new Channel().pass(60, before).pass(600, ofApp(worse, 'shop', 'web'));
  expect(elsewhere.titles).toContain(`Resolved: ${before.message}`);
});

it.each([
  [undefined, ['ci']],
  ['red', ['ci']],
  ['blue', []],
])("gives the channel of %s the alert about a team's token: %j", (team, titles) => {
  const channel = new Channel();
  channel.situation = { team };
  const token = { id: 'token.expiring/ci/1', kind: 'token.expiring', team: 'red', message: 'ci' };
  expect(channel.pass(60, token).titles).toEqual(titles);
});
