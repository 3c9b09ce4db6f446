import { stripVTControlCharacters } from 'node:util';

/** Whether a line has this text as people see it: a colour may change in the middle of it. */
export const hasText = (line: string, text: string): boolean =>
  (line.includes('\u001b') ? stripVTControlCharacters(line) : line).includes(text);
