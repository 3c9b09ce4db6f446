import { expect, it } from 'vitest';
import { type OpenLog, readLog } from '../../../../agent/foundation/docker/dockerode/read-log.ts';
import type { LogRange } from '../../../../agent/foundation/docker/engine.ts';

const timeOf = (second: number) => `2026-01-31T12:00:${String(second).padStart(2, '0')}.999999999Z`;

/** Answers like Docker for a log of 30 lines, of which line 2 is damaged. */
const damagedLog = (hasTerminal: boolean, isSilent: boolean): OpenLog =>
  async function* ({ tail = Infinity, since = '' }) {
    const frame = (stream: number, text: string) =>
      Buffer.concat([Buffer.from(hasTerminal ? [] : [stream, 0, 0, 0, 0, 0, 0, text.length]), Buffer.from(text)]);
    for (let line = Math.max(0, 30 - tail); line < 30; line++) {
      // Without an error, Docker finds a line again by chance, depending on where it began.
      if (line === 2 && isSilent && tail === 72) line = 20;
      if (line === 2 && isSilent) return;
      if (line === 2) return yield frame(3, 'Error grabbing logs: invalid character\n');
      if (timeOf(line) >= since) yield frame(1, `${timeOf(line)} ${line}\n`);
    }
  };

it.each([
  [false, false],
  [true, false],
  [false, true],
])("reads past a damaged line of Docker's log (terminal: %s, no error: %s)", async (hasTerminal, isSilent) => {
  const read = async (range: Partial<LogRange>) =>
    (await Array.fromAsync(readLog(damagedLog(hasTerminal, isSilent), { follow: false, ...range }))).flat();
  const texts = async (range: Partial<LogRange>) => (await read(range)).map(({ bytes }) => `${Buffer.from(bytes)}`);
  const rest = Array.from({ length: 27 }, (_, index) => String(index + 3));
  const notice = expect.stringContaining("Docker's log file is damaged");
  expect(await texts({})).toEqual(['0', '1', notice, ...rest]);
  expect(await texts({ follow: true })).toEqual(['0', '1', notice, ...rest]);
  expect((await read({}))[2]?.at).toBe('2026-01-31T12:00:02.000000000Z');
  expect(await texts({ tail: 29 })).toEqual(['1', notice, ...rest]);
  expect(await texts({ since: timeOf(28) })).toEqual(['28', '29']);
});
