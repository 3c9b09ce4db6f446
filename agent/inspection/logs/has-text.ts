/**
 * Control sequences, operating system commands and other escape sequences (ECMA-48). No attempt reads past the next escape, so the
 * time is linear. `stripVTControlCharacters` takes 100 ms for one line of unfinished commands.
 */
// biome-ignore lint/suspicious/noControlCharactersInRegex: these are what is to be removed
const ESCAPES = /\u001b(?:\[[0-?]*[ -/]*[@-~]|\][^\u0007\u001b]*(?:\u0007|\u001b\\)|[ -/]*[0-~])/g;

/** Returns whether a line contains the text. Escape sequences are ignored, so a colour change does not prevent a match. */
export const hasText = (line: string, text: string): boolean =>
  (line.includes('\u001b') ? line.replace(ESCAPES, '') : line).includes(text);
