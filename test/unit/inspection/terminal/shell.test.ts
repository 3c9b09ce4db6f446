import { duplexPair } from 'node:stream';
import { describe, expect, it } from 'vitest';
import { FakeExec } from '../../../../agent/foundation/docker/exec-fake.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { FrameSplitter, framed } from '../../../../agent/foundation/mesh/frame-stream.ts';
import { ReplayBuffer } from '../../../../agent/inspection/terminal/core/replay-buffer.ts';
import { ShellSession, type ShellSessionDeps } from '../../../../agent/inspection/terminal/shell-session.ts';
import { ShoalError } from '../../../../protocol/errors.ts';
import { PendingInput } from '../../../../protocol/inspection/pending-input.ts';
import { decodeShellFrame, encodeShellFrame, type ShellFrame } from '../../../../protocol/inspection/shell-frames.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg, verbatim } from '../../../../protocol/messages/message.ts';
import { waitFor } from '../../../framework/wait.ts';

const request = { tty: true, cols: 80, rows: 24 };

/** Starts a session on a fake process. `connect` attaches a viewer, which acknowledges output only when the test sends an ack. */
function shell(command: string, deps: Omit<Partial<ShellSessionDeps>, 'exec'> = {}) {
  const exec = new FakeExec({ ...request, command: [command] });
  const clock = new FakeClock();
  const session = new ShellSession({ exec, clock, ...deps });
  void session.run();
  const connect = (offset = 0, client?: string) => {
    const [near, far] = duplexPair();
    const splitter = new FrameSplitter();
    const frames: ShellFrame[] = [];
    near
      .on('error', () => {})
      .on('data', (chunk: Buffer) => {
        for (const frame of splitter.push(chunk)) {
          const decoded = decodeShellFrame(frame);
          if (decoded !== undefined) frames.push(decoded);
        }
      });
    session.attach(far, offset, client);
    return {
      frames,
      send: (frame: ShellFrame) => near.write(framed(encodeShellFrame(frame))),
      leave: () => near.destroy(),
      text: () => frames.map((f) => (f.type === 'output' ? Buffer.from(f.bytes).toString() : '')).join(''),
      bytes: () => frames.reduce((sum, f) => sum + (f.type === 'output' ? f.bytes.length : 0), 0),
    };
  };
  return { exec, session, connect, clock };
}

describe('the replay buffer', () => {
  it('keeps the newest bytes by their offset', () => {
    const replay = new ReplayBuffer(10_000);
    for (let at = 0; at < 30; at++) replay.add({ stream: 'stdout', bytes: new Uint8Array(1_000).fill(at) });
    expect(replay.end).toBe(30_000);
    expect(replay.end - replay.start).toBeLessThanOrEqual(10_000 + 4_096);
    expect(replay.at(29_500, 100)?.bytes).toEqual(new Uint8Array(100).fill(29));
    expect(replay.at(30_000, 100)).toBeUndefined();
    expect(replay.at(0, 100)).toBeUndefined();
  });

  it('keeps stdout and stderr separate', () => {
    const replay = new ReplayBuffer(100);
    replay.add({ stream: 'stdout', bytes: Buffer.from('out') });
    replay.add({ stream: 'stderr', bytes: Buffer.from('err') });
    expect(replay.at(1, 10)).toMatchObject({ stream: 'stdout', bytes: Buffer.from('ut') });
    expect(replay.at(3, 10)?.stream).toBe('stderr');
  });
});

describe('frames of a shell', () => {
  it.each<ShellFrame>([
    { type: 'output', bytes: new Uint8Array([1, 2]) },
    { type: 'errorOutput', bytes: new Uint8Array(0) },
    { type: 'resize', cols: 80, rows: 24 },
    { type: 'ack', offset: 2 ** 40 },
    { type: 'exit', code: -1 },
    { type: 'inputEnd' },
    { type: 'problem', text: '{}' },
  ])('survive encoding and decoding: %o', (frame) => {
    expect(decodeShellFrame(encodeShellFrame(frame))).toEqual(frame);
  });

  it.each([[[]], [[99]], [[2, 0, 0, 0, 1]], [[3, 1]], [[3, 255, 255, 255, 255, 255, 255, 255, 255]]])(
    'are rejected if they are invalid: %o',
    (bytes) => {
      expect(decodeShellFrame(Uint8Array.from(bytes))).toBeUndefined();
    },
  );
});

describe('a shell session', () => {
  it('echoes input, resizes, and reports the exit code', async () => {
    const { exec, connect } = shell('sh');
    const viewer = connect();
    viewer.send({ type: 'input', bytes: Buffer.from('hello') });
    viewer.send({ type: 'resize', cols: 132, rows: 43 });
    await waitFor('the echo', () => viewer.text() === 'hello');
    expect(exec.size).toEqual([132, 43]);
    viewer.send({ type: 'input', bytes: Buffer.from('exit 3') });
    await waitFor('the end', () => viewer.frames.some(({ type }) => type === 'exit'));
    expect(viewer.frames.at(-1)).toEqual({ type: 'exit', code: 3 });
  });

  it('replays missed output from the offset that a reconnecting client gives', async () => {
    const { connect } = shell('sh');
    const first = connect();
    first.send({ type: 'input', bytes: Buffer.from('abcdef') });
    await waitFor('the echo', () => first.text() === 'abcdef');
    first.leave();
    const second = connect(4);
    await waitFor('the rest', () => second.text() === 'ef');
    expect(second.frames[0]).toEqual({ type: 'attached', offset: 4 });
  });

  it('waits for a disconnected client, then continues and drops the oldest output', async () => {
    const { connect, clock } = shell('yes');
    const first = connect();
    await waitFor('the flood', () => first.bytes() >= limits.shellWindowBytes);
    first.leave();
    await clock.advance(20_000);
    const back = connect(first.bytes());
    await waitFor('the attached frame', () => back.frames.length > 0);
    expect(back.frames[0]).toEqual({ type: 'attached', offset: first.bytes() });
    back.leave();
    await clock.advance(60_000);
    const late = connect(first.bytes());
    await waitFor('the attached frame', () => late.frames.length > 0);
    const [attached] = late.frames;
    expect(attached?.type === 'attached' ? attached.offset : 0).toBeGreaterThan(first.bytes() + 10 * 1024 * 1024);
  });

  it('uses the smallest size of its viewers, and notifies each of them', async () => {
    const { exec, connect, session } = shell('sh');
    const sizes = ({ frames }: ReturnType<typeof connect>) =>
      frames.flatMap((frame) => (frame.type === 'resize' ? [`${frame.cols}x${frame.rows}`] : []));
    const desk = connect();
    desk.send({ type: 'resize', cols: 200, rows: 50 });
    await waitFor('its size', () => sizes(desk).length === 1);
    const phone = connect();
    phone.send({ type: 'resize', cols: 40, rows: 60 });
    await waitFor('the smaller size', () => sizes(desk).length === 2);
    expect(exec.size).toEqual([40, 50]);
    phone.leave();
    await waitFor('the larger size', () => sizes(desk).length === 3);
    expect(exec.size).toEqual([200, 50]);
    expect(sizes(desk)).toEqual(['200x50', '40x50', '200x50']);
    expect(sizes(phone)).toEqual(['200x50', '40x50']);
    await session.close();
  });

  it('reads at most one window ahead of the fastest viewer, and continues after an acknowledgement', async () => {
    const { connect, session } = shell('yes');
    const viewer = connect();
    await waitFor('a full window', () => viewer.bytes() >= limits.shellWindowBytes);
    expect(viewer.bytes()).toBe(limits.shellWindowBytes);
    viewer.send({ type: 'ack', offset: 100_000 });
    await waitFor('more', () => viewer.bytes() === limits.shellWindowBytes + 100_000);
    await session.close();
  });

  it('ignores session-only frames from a client, and accepts large input', async () => {
    const { connect, session } = shell('sh');
    const viewer = connect();
    viewer.send({ type: 'exit', code: 1 });
    viewer.send({ type: 'input', bytes: new Uint8Array(100_000) });
    await waitFor('the echo', () => viewer.bytes() === 100_000);
    await session.close();
  });

  it('reports the received input to a reconnecting client, and ignores its old connection', async () => {
    const { connect, session } = shell('sh');
    const first = connect(0, 'client-1');
    await waitFor('that it is ready', () => first.frames.some(({ type }) => type === 'inputAck'));
    expect(first.frames).toContainEqual({ type: 'inputAck', offset: 0 });
    first.send({ type: 'input', bytes: Buffer.from('abc') });
    await waitFor('the echo', () => first.text() === 'abc');
    const second = connect(3, 'client-1');
    await waitFor('what arrived', () => second.frames.some(({ type }) => type === 'inputAck'));
    expect(second.frames.slice(0, 2)).toEqual([
      { type: 'attached', offset: 3 },
      { type: 'inputAck', offset: 3 },
    ]);
    first.send({ type: 'input', bytes: Buffer.from('late') });
    second.send({ type: 'input', bytes: Buffer.from('def') });
    await waitFor('the rest', () => second.text() === 'def');
    expect(session.viewers).toBe(1);
    await session.close();
  });

  it('reports the exit code after a close, even if closing interrupted the output', async () => {
    class CutOff extends FakeExec {
      override get output(): FakeExec['output'] {
        const all = super.output;
        return (async function* () {
          yield* all;
          throw new ShoalError('engine-unavailable', verbatim('The stream was closed before its end.'));
        })();
      }
    }
    const session = new ShellSession({ exec: new CutOff({ ...request, command: ['sh'] }), clock: new FakeClock() });
    const over = session.run();
    await session.close();
    expect(await over).toBe(129);
    expect(session.exitCode).toBe(129);
  });

  it('reports an external reason for its end to viewers', async () => {
    const { exec, connect } = shell('sh', {
      findEndReason: async () =>
        new ShoalError('container-exited', msg('terminal.container-removed', { container: 'web' })),
    });
    const viewer = connect();
    await exec.kill();
    await waitFor('the end', () => viewer.frames.some(({ type }) => type === 'problem'));
    const end = viewer.frames.at(-1);
    expect(end?.type === 'problem' && JSON.parse(end.text)).toMatchObject({
      code: 'container-exited',
      detail: 'Container web was removed.',
      codedDetail: { code: 'terminal.container-removed', params: { container: 'web' } },
    });
  });
});

describe('pending input', () => {
  it('is the input that has not been acknowledged, even in the middle of a chunk', () => {
    const typed = new PendingInput();
    typed.add(Buffer.from('abc'));
    typed.add(Buffer.from('def'));
    typed.arrived(4);
    expect(Buffer.concat(typed.rest).toString()).toBe('ef');
    expect(typed.heldBytes).toBe(2);
    typed.arrived(4);
    typed.arrived(100);
    expect(typed.heldBytes).toBe(0);
  });
});
