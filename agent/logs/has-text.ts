import { stripVTControlCharacters } from 'node:util';

/** Returns whether a line contains the text. Escape sequences are ignored, so a colour change does not prevent a match. */
export const hasText = (line: string, text: string): boolean =>
  (line.includes('\u001b') ? stripVTControlCharacters(line) : line).includes(text);
