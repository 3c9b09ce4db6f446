import { expect, it } from 'vitest';
import { en } from '../../../console/text/en.ts';
import { fill } from '../../../console/text/messages.ts';
import { zh } from '../../../console/text/zh/messages.ts';

const placeholdersIn = (message: string): string[] => [...message.matchAll(/\{\w+\}/g)].map(([place]) => place).sort();

it('English and Chinese have the same messages and placeholders', () => {
  expect(Object.keys(zh).sort()).toEqual(Object.keys(en).sort());
  for (const [key, message] of Object.entries(en)) {
    expect(message, key).not.toBe('');
    expect(zh[key as keyof typeof en], key).not.toBe('');
    expect(placeholdersIn(zh[key as keyof typeof en]), key).toEqual(placeholdersIn(message));
  }
});

it('inserts values literally, and leaves unknown placeholders', () => {
  expect(fill('{a} of {b}, {c}', { a: 1, b: '<b>$&</b>' })).toBe('1 of <b>$&</b>, {c}');
});
