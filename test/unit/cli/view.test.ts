import { describe, expect, test } from 'vitest';
import type { OutputStream } from '../../../agent/cli/io.ts';
import { decisionLines } from '../../../agent/cli/view/decision.ts';
import { formatBytes, formatDuration, printable, printableJson, printableLog } from '../../../agent/cli/view/format.ts';
import { fitLine, LiveArea } from '../../../agent/cli/view/live-area.ts';
import { operationFrame } from '../../../agent/cli/view/operation-frame.ts';
import { OperationLines } from '../../../agent/cli/view/operation-lines.ts';
import type { Paint } from '../../../agent/cli/view/paint.ts';
import { tableLines } from '../../../agent/cli/view/table.ts';
import type { OperationId } from '../../../protocol/ids.ts';
import { msg, toDetail } from '../../../protocol/messages/message.ts';
import { deployOf, HOST, OP, operationOf, step, stepOf } from './operations.ts';

const plain: Paint = (_tone, text) => text;
const frame = { nowMs: Date.parse('2025-01-01T00:00:12Z'), height: 20, paint: plain, isUnicode: false };

describe('the live view of an operation', () => {
  test('shows one line per replica with its step', () => {
    const steps = [
      step(0, 'healthy', { hostName: 'h2' }),
      step(1, 'pulling', { hostName: 'host-10', bytes: 34_000_000, totalBytes: 120_000_000 }),
      step(2, 'auction'),
    ];
    expect(operationFrame(deployOf(steps), frame)).toEqual([
      `deploy shop/web v3, 3 replicas  ${OP}  12s`,
      '  shop/web/0  h2       * healthy',
      '  shop/web/1  host-10  ~ pulling  ####............ 34/120 MB',
      '  shop/web/2           ~ auction',
      '1/3 done: 1 pulling, 1 auction, 1 healthy',
    ]);
  });

  test('shows the most urgent steps and counts the rest if not all fit', () => {
    const steps = Array.from({ length: 50 }, (_, at) => step(at, at === 40 ? 'failed' : 'healthy', { hostName: 'h1' }));
    const lines = operationFrame(deployOf(steps), { ...frame, height: 8 });
    expect(lines).toHaveLength(8);
    expect(lines).toContain('  shop/web/40  h1  x failed');
    expect(lines).toContain('  and 45 more');
  });

  test('as plain lines, prints each change once and a pull at every quarter', () => {
    const lines = new OperationLines();
    const at = (bytes: number) => deployOf([step(0, 'pulling', { hostName: 'h1', bytes, totalBytes: 100_000_000 })]);
    expect(lines.next(deployOf([step(0, 'auction')]))).toEqual([
      `deploy shop/web v3, 1 replica  ${OP}`,
      'shop/web/0 auction',
    ]);
    expect(lines.next(at(1_000_000))).toEqual(['shop/web/0 on h1 pulling 1.0/100 MB']);
    expect(lines.next(at(2_000_000))).toEqual([]);
    expect(lines.next(at(60_000_000))).toEqual(['shop/web/0 on h1 pulling 60/100 MB']);
  });
});

describe('the view of an operation with children', () => {
  const since = '2025-01-01T00:00:02Z';
  const starting = [step(0, 'healthy'), step(1, 'started', { detail: 'waiting for port 80', since })];
  const web = { ...deployOf(starting), id: 'op_web' as OperationId };
  const parentOf = (child: typeof web, others = 0) => {
    const deploys = Array.from({ length: others }, (_, at) => stepOf(`Deploy a${at}`, 'running'));
    const own = [stepOf('Prepare', 'done'), stepOf('Deploy web', 'running', { operationIds: [child.id] })];
    return operationOf('deploy', [...own, ...deploys, stepOf('Clean up', 'pending')], { children: [child] });
  };

  test('shows the steps of a child below the step that waits for it', () => {
    expect(operationFrame(parentOf(web), frame).slice(1)).toEqual([
      '  Prepare       * done',
      '  Deploy web    ~ running  1/2',
      '    shop/web/0  * healthy',
      '    shop/web/1  o started  waiting for port 80 (for 10s)',
      '  Clean up      . pending',
      '1/3 done: 1 running, 1 pending, 1 done',
    ]);
  });

  test('says in one line what a child is doing, if its steps do not fit', () => {
    const pulling = { ...deployOf([step(0, 'pulling', { hostName: 'h1' })]), id: web.id };
    expect(operationFrame(parentOf(web, 100), frame)[1]).toMatch(/Deploy web .* shop\/web\/1: waiting for port 80/);
    expect(operationFrame(parentOf(pulling, 100), frame)[1]).toMatch(/Deploy web .* shop\/web\/0 on h1 pulling$/);
    expect(operationFrame(parentOf(web, 100), frame)).toHaveLength(frame.height);
  });

  test('as plain lines, prints the steps that have started, and a hold of a child once', () => {
    const lines = new OperationLines();
    const rollout = { phase: 'holding', openedAt: since } as never;
    const held = { ...deployOf([step(0, 'healthy')], { rollout }), id: web.id };
    expect(lines.next(parentOf(web)).slice(1)).toEqual([
      'Prepare: done',
      'Deploy web: running',
      'shop/web/0 healthy',
      'shop/web/1 started: waiting for port 80',
    ]);
    expect(lines.next({ ...parentOf(held), ...(held.waiting && { waiting: held.waiting }) })).toEqual([
      'Deploy web: waiting, the canary is running; go on with: shoal rollout continue shop/web',
    ]);
  });

  test('says which hosts do not respond, and how long the wait may go on', () => {
    const until = new Date(frame.nowMs + 30_000).toISOString();
    const waiting = { detail: 'waiting for web to stop', since, until, silentHosts: ['w1'] };
    expect(operationFrame(operationOf('deploy', [], { waiting }), frame)).toContain(
      '  no response from w1; waiting for web to stop (for 10s, at most 30s more)',
    );
  });

  test('shows the last output of an app that has exited on lines of its own', () => {
    const detail = toDetail(msg('stacks.last-output', { output: 'starting\nno database' }));
    const lines = operationFrame(operationOf('deploy', [{ ...stepOf('Deploy web', 'running'), ...detail }]), frame);
    expect(lines.slice(2, 5)).toEqual(['  Deploy web, last output:', '    starting', '    no database']);
  });

  test('does not count undo steps in its summary', () => {
    const undo = { ...stepOf('Undo', 'done'), isUndo: true };
    const steps = [stepOf('A', 'done'), stepOf('B', 'done'), stepOf('C', 'failed'), undo];
    expect(operationFrame(operationOf('deploy', steps, { done: 2, total: 3 }), frame).at(-1)).toBe(
      '2/3 done: 1 failed, 2 done',
    );
  });

  test('shows what holds up the operation itself', () => {
    const operation = operationOf('deploy', [], { waiting: { detail: 'waiting for members', since } });
    expect(operationFrame(operation, frame)).toContain('  waiting for members (for 10s)');
    expect(new OperationLines().next(operation)).toContain('waiting for members');
  });
});

describe('the live area', () => {
  function terminal() {
    let written = '';
    const screen: OutputStream = {
      write: (text) => {
        written += text;
      },
      isTty: true,
      columns: () => 40,
      rows: () => 5,
    };
    return {
      screen,
      take: () => {
        const text = written.replaceAll('\u001b[?25l', '').replaceAll('\u001b[?25h', '');
        written = '';
        return text;
      },
    };
  }

  test('rewrites only the lines that changed', () => {
    const { screen, take } = terminal();
    const area = new LiveArea(screen);
    area.draw(['one', 'two']);
    expect(take()).toBe('\r\u001b[2Kone\r\n\r\u001b[2Ktwo\r\n');
    area.draw(['one', 'TWO']);
    expect(take()).toBe('\u001b[2A\r\n\r\u001b[2KTWO\r\n');
  });

  test('erases leftover lines, and never draws more than fit', () => {
    const { screen, take } = terminal();
    const area = new LiveArea(screen);
    area.draw(['1', '2', '3', '4', '5', '6']);
    expect(take().match(/\n/g)).toHaveLength(4);
    area.draw(['1']);
    expect(take()).toBe('\u001b[4A\r\n\r\u001b[0J');
  });

  test('truncates a line by visible width, and keeps its color sequences', () => {
    expect(fitLine('\u001b[31mabcdef\u001b[39m', 3)).toBe('\u001b[31mabc\u001b[39m');
    expect(fitLine('äöü', 2)).toBe('äö');
  });
});

describe('tables and text', () => {
  test('align columns, right-align numbers, and omit empty columns', () => {
    const rows = [
      { name: 'a', size: 5, note: undefined },
      { name: 'long', size: 1_000, note: undefined },
    ];
    const lines = tableLines<(typeof rows)[number]>(
      [
        { title: 'NAME', cell: (row) => row.name },
        { title: 'SIZE', cell: (row) => row.size, isNumber: true },
        { title: 'NOTE', cell: (row) => row.note },
      ],
      rows,
      plain,
    );
    expect(lines).toEqual(['NAME  SIZE', 'a        5', 'long  1000']);
  });

  test('text from the network cannot control the terminal', () => {
    expect(printable('a\u001b[2Jb\u0007\u009b31m\u202ec\nd\te')).toBe('a[2Jb31mc\nd e');
    const [, line] = tableLines([{ title: 'N', cell: (row: string) => row }], ['x\u001b]0;title\u0007\ny'], plain);
    expect(line).toBe('x]0;title y');
  });

  test.each([
    ['colors end with the line', '\u001b[1;31mred bold', '\u001b[1;31mred bold\u001b[0m', 'red bold'],
    ['no cursor, no keyboard', 'a\u001b[2J\u001b[3;1Hb\u001b[>4;2mc\u001b[?25ld', 'abcd', 'abcd'],
    ['no title and no bell', 'a\u001b]0;owned\u0007b\u0007\u001bPq\u001b\\c\r', 'abc', 'abc'],
    ['what was cut', 'a\u001b[38;5', 'a', 'a'],
  ])('only the colors of a log line reach the terminal: %s', (_, line, colored, plainText) => {
    expect([printableLog(line, true), printableLog(line, false)]).toEqual([colored, plainText]);
  });

  test('JSON cannot control the terminal either, and keeps its value', () => {
    const text = 'a\u001b[2Jb\u0007\u009b31m\u202ec\u007fü\n';
    const json = printableJson(JSON.stringify({ text }));
    expect(json).not.toMatch(/[\p{Cc}\p{Cf}]/u);
    expect(JSON.parse(json)).toEqual({ text });
  });

  test.each([
    [0, '0B'],
    [256 * 1024 ** 2, '256M'],
    [1.5 * 1024 ** 3, '1.5G'],
  ])('%d bytes are %s', (bytes, text) => expect(formatBytes(bytes)).toBe(text));

  test.each([
    [-5, '0s'],
    [59_999, '59s'],
    [61_000, '1m1s'],
    [3_600_000, '1h'],
    [3 * 86_400_000, '3d'],
  ])('%d ms are %s', (ms, text) => expect(formatDuration(ms)).toBe(text));
});

test('a decision shows offers, refusals with their values, and placements', () => {
  const decision = {
    at: '2025-01-01T00:00:00Z',
    auctioneer: HOST,
    wanted: 2,
    offers: [
      {
        hostId: HOST,
        hostName: 'h1',
        zone: 'a',
        slots: 3,
        appReplicas: 0,
        memoryFreeBytes: 1024 ** 3,
        memoryAllocatableBytes: 4 * 1024 ** 3,
        imagePresent: true,
        containers: 2,
        recentFailures: 0,
        awarded: 1,
      },
    ],
    refusals: [
      {
        hostId: HOST,
        hostName: 'h2',
        rule: 'insufficient-memory' as const,
        detail: 'needs 512 MiB, has 100 MiB',
        numbers: { neededBytes: 512 * 1024 ** 2, freeBytes: 100 * 1024 ** 2 },
        transient: false,
      },
    ],
    placed: [],
  };
  const text = decisionLines(decision, new Map([[HOST, 'h1']]), plain).join('\n');
  expect(text).toContain('by h1: 0 of 2 replicas placed');
  expect(text).toMatch(/h1 +1 +3 +0 +a +0 +1G \(25%\) +yes +2/);
  expect(text).toMatch(/h2 +insufficient-memory +needs 512 MiB, has 100 MiB +needed=512M free=100M/);
});
