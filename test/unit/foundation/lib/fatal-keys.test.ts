import { describe, expect, it } from 'vitest';
import {
  blame,
  chargeMemory,
  type Death,
  type Trace,
} from '../../../../agent/foundation/lib/controllers/core/blame.ts';
import {
  addDeath,
  asSuspect,
  type FatalKey,
  isSkipped,
  retryDelayMs,
} from '../../../../agent/foundation/lib/controllers/core/fatal-keys.ts';

const MINUTE_MS = 60_000;
const keyNamed = (key: string) => ({ controller: 'apps', key });

describe('blame', () => {
  const trace: Trace = {
    running: keyNamed('running'),
    heapUsedBytes: 60,
    heapLimitBytes: 500,
    peakResidentBytes: 150,
    memoryLimitBytes: 1_000,
  };
  const holding = (heldBytes: number) => ({ holder: { ...keyNamed('holder'), heldBytes } });

  it.each<[string, Partial<Death>, Partial<Trace>, string | undefined]>([
    ['an endless loop', { sign: 'watchdog' }, {}, 'running loop'],
    ['an endless loop outside any key', { sign: 'watchdog' }, { running: undefined, ...holding(200) }, undefined],
    ['an uncaught exception', { sign: 'exception' }, {}, 'running exception'],
    ['one callback that fills the heap', { sign: 'heap' }, holding(20), 'running memory'],
    [
      'a leak whose last allocation another key makes',
      { sign: 'heap' },
      { heapUsedBytes: 490, ...holding(400) },
      'holder memory',
    ],
    [
      'a leak that blocks the collector',
      { sign: 'watchdog' },
      { heapUsedBytes: 490, ...holding(400) },
      'holder memory',
    ],
    ['a leak outside any key', { sign: 'heap' }, { heapUsedBytes: 490, ...holding(20) }, undefined],
    [
      'one callback outside any key that fills the heap',
      { sign: 'heap' },
      { running: undefined, heapUsedBytes: 230, ...holding(170) },
      undefined,
    ],
    ['a kill from outside', { peakResidentBytes: 160 }, {}, undefined],
    ['a kill from outside after an earlier peak', { peakResidentBytes: 900 }, { peakResidentBytes: 900 }, undefined],
    ['a kill from outside while a key uses much memory', { peakResidentBytes: 600 }, holding(400), undefined],
    ["a callback whose buffers bring the kernel's OOM killer", { peakResidentBytes: 950 }, {}, 'running memory'],
    ['a death without a trace', { sign: 'watchdog', trace: undefined }, {}, undefined],
  ])('%s', (_title, death, change, expected) => {
    const culprit = blame({ agentVersion: '1', trace: { ...trace, ...change }, ...death });
    expect(culprit && `${culprit.key} ${culprit.cause}`).toBe(expected);
  });

  it('does not charge a key for its garbage, even if it is collected in the callbacks of a leak', () => {
    const held = new Map<string, number>();
    for (let turn = 0; turn < 100; turn += 1) {
      chargeMemory(held, 'garbage', 3);
      chargeMemory(held, 'leak', -3);
      chargeMemory(held, 'leak', 10);
    }
    expect([held.get('garbage'), held.get('leak')]).toEqual([undefined, 703]);
  });
});

describe('skipping', () => {
  const die = (keys: readonly FatalKey[], key: string) =>
    addDeath(keys, { ...keyNamed(key), cause: 'loop' }, { diedAtMs: 0, agentVersion: '1' });
  const afterDeaths = (deaths: string) => [...deaths].reduce(die, []);
  const skippedIn = (keys: readonly FatalKey[]) => keys.filter(isSkipped).map(({ key }) => key);
  const delayOf = ([key]: readonly FatalKey[], facts = {}) =>
    key &&
    retryDelayMs(key, { agentVersion: '1', sinceDeathMs: MINUTE_MS, inChargeMs: MINUTE_MS, ...facts }) / MINUTE_MS;
  const changed = (keys: readonly FatalKey[]) => keys.map((key) => ({ ...key, hasChanged: true }));

  it.each([
    ['aa', []],
    ['aaa', ['a']],
    ['abc', []],
    ['ababab', ['a', 'b']],
  ])('after deaths in %s, skips %j', (deaths, skipped) => {
    expect(skippedIn(afterDeaths(deaths))).toEqual(skipped);
  });

  it('skips a key that seemed to have recovered at its next death', () => {
    const recovered = afterDeaths('aaa').map(asSuspect);
    expect([skippedIn(recovered), skippedIn(die(recovered, 'a'))]).toEqual([[], ['a']]);
  });

  it('retries hourly, after a change and after an upgrade, but not in the first minute in charge', () => {
    const keys = afterDeaths('aaa');
    expect([
      delayOf(keys),
      delayOf(keys, { sinceDeathMs: 60 * MINUTE_MS }),
      delayOf(changed(keys)),
      delayOf(keys, { agentVersion: '2' }),
      delayOf(keys, { agentVersion: '2', sinceDeathMs: 600 * MINUTE_MS, inChargeMs: 0 }),
      delayOf(keys, { sinceDeathMs: -1e12, inChargeMs: 60 * MINUTE_MS }),
    ]).toEqual([59, 0, 0, 0, 1, 0]);
  });

  it('waits longer after each change that did not help, until the records rest', () => {
    let keys = afterDeaths('aaa');
    const delays = Array.from({ length: 7 }, () => {
      keys = die(changed(keys), 'a');
      return delayOf(changed(keys));
    });
    expect([delays, delayOf(changed(die(keys, 'a')))]).toEqual([[1, 3, 7, 15, 31, 59, 59], 0]);
  });

  it('remembers a limited number of keys', () => {
    const keys = Array.from({ length: 300 }, (_, index) => String(index)).reduce(die, []);
    expect([keys.length, keys.at(-1)?.key]).toEqual([256, '299']);
  });
});
