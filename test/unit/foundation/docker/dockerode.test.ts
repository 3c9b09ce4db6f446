import { Readable } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { createOptions } from '../../../../agent/foundation/docker/dockerode/create-options.ts';
import { withDeadline } from '../../../../agent/foundation/docker/dockerode/deadline.ts';
import { type CallKind, translate } from '../../../../agent/foundation/docker/dockerode/errors.ts';
import { engineEventOf } from '../../../../agent/foundation/docker/dockerode/events.ts';
import { jsonLines } from '../../../../agent/foundation/docker/dockerode/json-lines.ts';
import { printable, textOfLog } from '../../../../agent/foundation/docker/dockerode/log-frames.ts';
import { failureOf, PullMeter } from '../../../../agent/foundation/docker/dockerode/pull-progress.ts';
import { distroOf, isVirtual } from '../../../../agent/foundation/lib/machine-files.ts';
import { parseTakenPorts } from '../../../../agent/workloads/runtime/proc-net.ts';

const errorResponse = (statusCode: number, message: string) =>
  Object.assign(new Error(`(HTTP code ${statusCode}) server error - ${message} `), { statusCode, json: { message } });

describe('Docker errors', () => {
  it.each<[CallKind, number, string, string]>([
    ['read', 404, 'No such container: x', 'not-found'],
    ['read', 500, 'oh', 'engine-unavailable'],
    ['change', 409, 'is not running', 'conflict'],
    ['change', 400, 'invalid signal', 'invalid-request'],
    ['create', 404, 'No such image: x', 'image-not-found'],
    ['create', 404, 'volume driver not found', 'create-failed'],
    ['create', 409, 'name in use', 'conflict'],
    ['create', 400, 'bad mount', 'create-failed'],
    ['start', 404, 'No such container: x', 'not-found'],
    ['start', 404, 'network x not found', 'create-failed'],
    ['start', 500, 'port is already allocated', 'create-failed'],
    ['pull', 500, 'no basic auth credentials', 'image-not-found'],
  ])('%s, %i "%s" maps to %s and keeps the message', (callKind, status, message, code) => {
    expect(translate(errorResponse(status, message), callKind)).toMatchObject({ code, message });
  });

  it.each([
    [
      'has the wrong type',
      'not a directory: unknown: Are you trying to mount a directory?',
      'not a directory. In the image',
    ],
    [
      'has the wrong type for containerd 2',
      'not a directory: Are you trying to mount a directory?',
      'not a directory. In the image',
    ],
    ['is too long', 'file name too long: unknown', 'file name too long'],
    ['is too long for containerd 2', 'file name too long', 'file name too long'],
  ])('name the mount target but no host paths when the target %s', (_what, cause, expected) => {
    const runc =
      'failed to create shim task: OCI runtime create failed: runc create failed: unable to start container process: ' +
      'error during container init: error mounting "/host/path" to rootfs at "/etc": mount /host/path:/etc (via ' +
      `/proc/self/fd/6), flags: 0x5001: ${cause}`;
    const { message } = translate(errorResponse(400, runc), 'start');
    expect(message).toContain(`cannot mount at /etc: ${expected}`);
    expect(message).not.toContain('/host/path');
  });

  it('without a response mean that the engine is unavailable', () => {
    expect(translate(new Error('connect ECONNREFUSED'), 'create').code).toBe('engine-unavailable');
  });
});

describe('a call with a deadline', () => {
  it('times out even if dockerode never settles', async () => {
    const signal = new AbortController().signal;
    const call = withDeadline({ timeoutMs: 10, callKind: 'read', signal }, () => new Promise(() => {}));
    await expect(call).rejects.toMatchObject({ code: 'timeout' });
  });

  it('is cancelled by its caller and aborts the dockerode call', async () => {
    const caller = new AbortController();
    let expected = false;
    const call = withDeadline({ timeoutMs: 60_000, callKind: 'read', signal: caller.signal }, (signal) => {
      signal.addEventListener('abort', () => {
        expected = true;
      });
      return new Promise(() => {});
    });
    caller.abort();
    await expect(call).rejects.toMatchObject({ code: 'interrupted' });
    expect(expected).toBe(true);
  });
});

describe('Docker streams', () => {
  it('are parsed into objects at any chunk boundary, skipping invalid lines', async () => {
    const found: unknown[] = [];
    for await (const line of jsonLines(Readable.from(['{"a":1}\n{"b"', ':"ü"}\r\nnonsense\n', '{"c":3}'])))
      found.push(line);
    expect(found).toEqual([{ a: 1 }, { b: 'ü' }, { c: 3 }]);
  });

  it('yield container events with exit code or health', () => {
    const actor = { ID: 'e1', Attributes: { z: '1', a: '2', exitCode: '137' } };
    const line = { Type: 'container', Action: 'die', Actor: actor, timeNano: 1_700_000_000_123 * 1e6 };
    expect(engineEventOf(line)).toMatchObject({
      engineId: 'e1',
      action: 'die',
      exitCode: 137,
      atMs: 1_700_000_000_123,
    });
    expect(engineEventOf({ ...line, Action: 'health_status: unhealthy' })).toMatchObject({
      action: 'health_status',
      health: 'unhealthy',
    });
    expect(engineEventOf({ ...line, Type: 'network' })).toBeUndefined();
    expect(engineEventOf({ Type: 'container', Action: 'die', Actor: 'nobody' })).toBeUndefined();
  });

  it('yield pull progress summed over layers, and pull errors', () => {
    const meter = new PullMeter();
    const down = (id: string, current: number, total: number) => ({
      id,
      status: 'Downloading',
      progressDetail: { current, total },
    });
    expect(meter.take(down('a', 10, 100))).toEqual({ bytes: 10, totalBytes: 100 });
    expect(meter.take(down('b', 5, 50))).toEqual({ bytes: 15, totalBytes: 150 });
    expect(meter.take({ id: 'a', status: 'Download complete' })).toEqual({ bytes: 105, totalBytes: 150 });
    expect(meter.take({ status: 'Status: Downloaded newer image' })).toBeUndefined();
    expect(meter.take({ id: 'a', status: 'Extracting', progressDetail: { current: 1, total: 2 } })).toBeUndefined();
    expect(failureOf({ error: 'manifest unknown', errorDetail: {} })).toBe('manifest unknown');
    expect(failureOf({ status: 'ok' })).toBeUndefined();
  });

  it('yield framed or raw TTY logs without escape sequences', () => {
    const frame = (stream: number, text: string) => {
      const head = Buffer.alloc(8);
      head[0] = stream;
      head.writeUInt32BE(Buffer.byteLength(text), 4);
      return Buffer.concat([head, Buffer.from(text)]);
    };
    expect(textOfLog(Buffer.concat([frame(1, 'out\n'), frame(2, 'err\n')]))).toBe('out\nerr\n');
    expect(textOfLog(Buffer.from('raw text\n'))).toBe('raw text\n');
    expect(textOfLog(Buffer.alloc(0))).toBe('');
    expect(printable('\u001b[31mred\u001b[0m\u0007\tx\u0000\r\n\u001b]0;title\u0007y')).toBe('red\tx\ny');
  });
});

describe('the create request', () => {
  it('disables swap and restarts, limits logs, and uses nanoseconds', () => {
    const options = createOptions({
      name: 'n',
      image: 'app:1',
      env: { A: 'b=c' },
      labels: {},
      memoryLimitBytes: 64,
      cpuMilli: 250,
      ports: [
        { container: 80, host: 8080, protocol: 'tcp' },
        { container: 80, host: 8081, protocol: 'tcp' },
      ],
      volumes: [{ name: 'g.v', target: '/v', readOnly: true }],
      files: [{ source: '/var/lib/shoal/files/x', target: '/etc/app.conf' }],
      health: { command: ['true'], intervalMs: 100, timeoutMs: 200, retries: 3, startPeriodMs: 0 },
      options: { memorySwap: '1k', cpuShares: 512, cpusetCpus: '0', runtime: 'runsc' },
      stopGraceMs: 1_500,
      logMaxBytes: 1_000,
    });
    expect(options).toMatchObject({
      Env: ['A=b=c'],
      StopTimeout: 2,
      Healthcheck: { Test: ['CMD', 'true'], Interval: 1e8, Timeout: 2e8, Retries: 3 },
      HostConfig: {
        Memory: 64,
        MemorySwap: 1_024,
        CpuShares: 512,
        CpusetCpus: '0',
        Runtime: 'runsc',
        NanoCpus: 250e6,
        PortBindings: { '80/tcp': [{ HostPort: '8080' }, { HostPort: '8081' }] },
        Mounts: [
          {
            Type: 'volume',
            Source: 'g.v',
            Target: '/v',
            ReadOnly: true,
            VolumeOptions: { NoCopy: false, Labels: {}, DriverConfig: { Name: 'local', Options: {} } },
          },
          { Type: 'bind', Source: '/var/lib/shoal/files/x', Target: '/etc/app.conf', ReadOnly: true },
        ],
        Init: true,
        RestartPolicy: { Name: 'no' },
        LogConfig: { Type: 'json-file', Config: { 'max-size': '500', 'max-file': '2' } },
      },
    });
  });
});

describe("ports in the kernel's tables", () => {
  const table = [
    '  sl  local_address rem_address   st tx_queue rx_queue',
    '   0: 0100007F:1F90 00000000:0000 0A 00000000:00000000',
    '   1: 0100007F:C350 0100007F:1F90 01 00000000:00000000',
    '   2: 00000000000000000000000000000000:0050 00000000000000000000000000000000:0000 0A 0',
    '',
  ].join('\n');

  it('are listening TCP ports and all UDP ports', () => {
    expect(parseTakenPorts(table, 'tcp')).toEqual(['tcp/8080', 'tcp/80']);
    expect(parseTakenPorts(table, 'udp')).toEqual(['udp/8080', 'udp/50000', 'udp/80']);
    expect(parseTakenPorts('', 'tcp')).toEqual([]);
  });
});

describe('the machine', () => {
  it('reads its distribution from os-release', () => {
    const texts = [
      'PRETTY_NAME="Debian GNU/Linux 12"\nVERSION_ID="12"\nID=debian\n',
      'ID="rhel"\nID_LIKE="fedora"',
      '',
    ];
    expect(texts.map(distroOf)).toEqual(['debian', 'rhel', 'linux']);
  });

  it('is virtual if its CPU has the hypervisor flag', () => {
    const texts = ['processor\t: 0\nflags\t\t: fpu hypervisor lahf_lm\n', 'flags\t\t: fpu lahf_lm\n', ''];
    expect(texts.map(isVirtual)).toEqual([true, false, false]);
  });
});
