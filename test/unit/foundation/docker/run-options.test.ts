import { describe, expect, it } from 'vitest';
import { LogFrameReader } from '../../../../agent/foundation/docker/dockerode/log-frames.ts';
import { hostConfigOf } from '../../../../agent/foundation/docker/dockerode/run-options.ts';

describe('a create request', () => {
  it.each([
    ['all', { Count: -1 }],
    ['2', { Count: 2 }],
    ['device=0,GPU-3a23', { DeviceIDs: ['0', 'GPU-3a23'] }],
  ])('asks for the GPUs %s', (gpus, selection) => {
    expect(hostConfigOf({ gpus })).toEqual({
      PidsLimit: 4_096,
      DeviceRequests: [{ ...selection, Capabilities: [['gpu']] }],
    });
  });
});

describe('the log of a container with a terminal', () => {
  it('is split into lines and parts of long lines, wherever the chunks end', () => {
    const at = '2030-01-01T00:00:00.000000001Z';
    const long = 'x'.repeat(16 * 1024);
    const log = Buffer.from(`${at} one\r\n${at} ${long}${at} rest\r\n${at} prompt> `);
    for (const split of [1, 20, 36, 1_000, log.length - 3]) {
      const reader = new LogFrameReader();
      const messages = [...reader.push(log.subarray(0, split)), ...reader.push(log.subarray(split)), ...reader.end()];
      expect(messages.map((message) => [message.at, Buffer.from(message.bytes).toString(), message.isLineEnd])).toEqual(
        [
          [at, 'one', true],
          [at, long, false],
          [at, 'rest', true],
          [at, 'prompt> ', false],
        ],
      );
    }
  });
});
