import { enStacks } from './en-stacks.ts';
import { fill } from './messages.ts';
import { language } from './text.ts';
import { zhStacks } from './zh/stacks.ts';

const tables = { en: enStacks, zh: zhStacks };

/** Works like `t`, for the messages of the stack screens. */
export const stackText = (key: keyof typeof enStacks, values: Readonly<Record<string, string | number>> = {}): string =>
  fill(tables[language.value][key], values);
