import { expect, it } from 'vitest';
import { en } from '../../../console/text/en.ts';
import { enBuilds } from '../../../console/text/en-builds.ts';
import { enStacks } from '../../../console/text/en-stacks.ts';
import { fill } from '../../../console/text/messages.ts';
import { zhBuilds } from '../../../console/text/zh/builds.ts';
import { zh } from '../../../console/text/zh/messages.ts';
import { zhStacks } from '../../../console/text/zh/stacks.ts';

const placeholdersIn = (message: string): string[] => [...message.matchAll(/\{\w+\}/g)].map(([place]) => place).sort();

it.each<{ table: string; en: Record<string, string>; zh: Record<string, string> }>([
  { table: 'main', en, zh },
  { table: 'builds', en: enBuilds, zh: zhBuilds },
  { table: 'stacks', en: enStacks, zh: zhStacks },
])('English and Chinese have the same messages and placeholders: $table', ({ en, zh }) => {
  expect(Object.keys(zh).sort()).toEqual(Object.keys(en).sort());
  for (const [key, message] of Object.entries(en)) {
    expect(message, key).not.toBe('');
    expect(zh[key], key).not.toBe('');
    expect(placeholdersIn(zh[key] ?? ''), key).toEqual(placeholdersIn(message));
  }
});

it('inserts values literally, and leaves unknown placeholders', () => {
  expect(fill('{a} of {b}, {c}', { a: 1, b: '<b>$&</b>' })).toBe('1 of <b>$&</b>, {c}');
});
