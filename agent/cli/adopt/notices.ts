import type { StackNotice } from '../../../protocol/schemas/stacks/stack-document.ts';

const LISTED_MAX = 8;

/** Returns one line of a plan if it applies, and otherwise none. */
export const noticeIf = (applies: unknown, level: StackNotice['level'], detail: string): StackNotice[] =>
  applies ? [{ level, detail }] : [];

/** Joins the first few names. */
export const listOf = (names: readonly string[]): string =>
  [...names.slice(0, LISTED_MAX), ...(names.length > LISTED_MAX ? ['...'] : [])].join(', ');
