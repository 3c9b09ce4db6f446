import { globSync, readFileSync } from 'node:fs';
import { Compile } from 'typebox/compile';
import { describe, expect, it } from 'vitest';
import { ShoalError } from '../../../protocol/errors.ts';
import { problemOfError } from '../../../protocol/foundation/problem.ts';
import { english } from '../../../protocol/messages/english.ts';
import {
  formatMessage,
  fromDetail,
  type Message,
  msg,
  parseMessage,
  toDetail,
  verbatim,
} from '../../../protocol/messages/message.ts';
import { render } from '../../../protocol/messages/template.ts';
import { Problem } from '../../../protocol/schemas/foundation/common.ts';

const labelled = (text: Message | string): Message => msg('common.labelled', { label: 'h1', text });
const nested = (depth: number): Message => (depth === 1 ? labelled('x') : labelled(nested(depth - 1)));

describe('a template', () => {
  it.each([
    ['{a} of {b}', { a: 1, b: 'two' }, '1 of two'],
    ['{n} {n|host|hosts}', { n: 1 }, '1 host'],
    ['{n} {n|host|hosts}', { n: 0 }, '0 hosts'],
    ['{list} {list|is|are} down', { list: ['h1', 'h2'] }, 'h1, h2 are down'],
    ['{list*; }', { list: ['a', 2] }, 'a; 2'],
    ['{a}', { a: '{b} $&', b: 'never' }, '{b} $&'],
    ['{missing}', {}, undefined],
    ['{constructor}', {}, undefined],
    ['{inner}', { inner: { code: 'unknown', params: {} } }, undefined],
  ])('%s with %j renders as %j', (template, params, text) => {
    expect(render({ code: template }, { code: 'code', params })).toBe(text);
  });

  it('has its parameters checked by the compiler', () => {
    // @ts-expect-error `text` is missing.
    expect(formatMessage(msg('common.labelled', { label: 'h1' }))).toBe('common.labelled');
  });
});

describe('a message in JSON', () => {
  const problems = Compile(Problem);
  const problemWith = (codedDetail: unknown) => ({ ...problemOfError(new Error()), codedDetail });

  it('has its English text and its coded form', () => {
    const message = labelled(verbatim('no space left'));
    const error = new ShoalError('conflict', message, { fieldErrors: [{ pointer: '/name', detail: message }] });
    const fields = { detail: 'h1: no space left', codedDetail: message };
    expect(problemOfError(error)).toMatchObject({ ...fields, errors: [{ pointer: '/name', ...fields }] });
    expect(fromDetail(fields)).toEqual(message);
  });

  it('has no coded form if it is only verbatim text', () => {
    expect(toDetail(verbatim('no space left'))).toEqual({ detail: 'no space left' });
  });

  it('has long parameters cut', () => {
    const { detail, codedDetail } = toDetail(labelled('\u0001'.repeat(100_000)), 1_024);
    expect(detail).toHaveLength(1_024);
    expect(JSON.stringify(codedDetail).length).toBeLessThanOrEqual(2_048);
    expect(problems.Check(problemWith(codedDetail))).toBe(true);
  });

  it.each([
    ['too deep', nested(11)],
    ['too large', msg('common.lines', { lines: Array.from({ length: 5_000 }, () => 'x') })],
  ])('keeps only the English text if it is %s', (_, message) => {
    expect(toDetail(message)).toEqual({ detail: formatMessage(message) });
  });

  it.each(['future.code', '__proto__', 'toString'])('falls back to the English text for the code %s', (code) => {
    const codedDetail = labelled({ code, params: {} });
    expect(formatMessage(fromDetail({ detail: 'as sent', codedDetail }))).toBe('as sent');
  });

  it.each([
    ['too deep', nested(11)],
    ['too large', labelled('x'.repeat(9_000))],
    ['without parameters', { code: 'common.lines' }],
    ['with a null parameter', { code: 'common.lines', params: { lines: null } }],
    ['with nested lists', { code: 'common.lines', params: { lines: [['x']] } }],
  ])('is rejected when it arrives %s', (_, value) => {
    expect(problems.Check(problemWith(value))).toBe(false);
    expect(parseMessage(JSON.stringify(value))).toBeUndefined();
  });
});

describe('every message code', () => {
  it('starts with the name of its table', async () => {
    for (const module of new Set(Object.keys(english).map((code) => code.split('.')[0] ?? ''))) {
      const tables: Record<string, object> = await import(`../../../protocol/messages/${module}.ts`);
      const codes = Object.keys(english).filter((code) => code.startsWith(`${module}.`));
      const name = module.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
      expect(Object.keys(tables[name] ?? {})).toEqual(codes);
    }
  });

  it('is used', () => {
    const isTable = (path: string) => path.startsWith('protocol/messages/') && !path.endsWith('/message.ts');
    const isListOfVerbs = (path: string) => path.endsWith('/step-verb.ts');
    const files = globSync(['agent/**/*.ts', 'protocol/**/*.ts']).filter(
      (path) => !isTable(path) && !isListOfVerbs(path),
    );
    const source = files.map((path) => readFileSync(path, 'utf8')).join('\n');
    // The code of a limit's name is built from the name that the limit is created with, and that of a call from its method.
    const literals = Object.keys(english)
      .filter((code) => !code.startsWith('nouns.'))
      .map((code) => code.replace(/^(host-limits\.name-|calls\.)/, ''));
    // The name of a step starts with its verb.
    const isStep = (code: string) =>
      [`'${code.slice(6)}'`, `'${code.slice(6)} `, `\`${code.slice(6)} `].some((start) => source.includes(start));
    expect(
      literals.filter((code) => (code.startsWith('steps.') ? !isStep(code) : !source.includes(`'${code}'`))),
    ).toEqual([]);
  });
});

it.each([
  ['h2 is unreachable.', 'h2 is unreachable.'],
  ['h2 is unreachable', 'h2 is unreachable.'],
  ['cannot open ..', 'cannot open ...'],
])('ends a sentence with one full stop after %j', (reason, text) => {
  expect(formatMessage(msg('apps.drain-incomplete', { reasons: [reason] }))).toBe(text);
});
