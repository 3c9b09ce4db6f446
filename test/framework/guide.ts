import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';

const read = (file: string) => readFileSync(resolve(import.meta.dirname, '../..', file), 'utf8');

/** Returns the commands of a guide, given as a path in the repository: those of each numbered step, and all of them. */
export function readGuide(file: string): { readonly steps: string[][]; readonly commands: string[] } {
  const text = read(file);
  const commandsOf = (part: string) =>
    [...part.matchAll(/```sh\n(.*?)\n *```/gs)].flatMap(([, block = '']) =>
      block.split('\n').map((line) => line.trim()),
    );
  const steps = text.split(/^## /m).filter((section) => /^\d\./.test(section));
  return { steps: steps.map(commandsOf), commands: commandsOf(text) };
}

/**
 * Returns the steps of the getting-started guide for a user without SSH, who works on the first machine. first-host.test.ts follows
 * the same steps with SSH.
 */
export function gettingStartedWithoutSsh(): string[][] {
  const file = 'docs/start/getting-started.md';
  const { steps } = readGuide(file);
  const alternatives = [...read(file).matchAll(/without SSH, run `(.*?)`/gi)].map(([, command = '']) => command);
  assert.equal(alternatives.length, 2, `the first two steps of ${file} must each name a command for use without SSH`);
  return steps.map((lines, at) => lines.map((line) => (/ root@/.test(line) ? (alternatives[at] ?? line) : line)));
}
