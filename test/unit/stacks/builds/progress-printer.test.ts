import { expect, it } from 'vitest';
import { ProgressPrinter } from '../../../../agent/stacks/builds/builder/progress-printer.ts';
import { writeFields } from '../../../../agent/stacks/builds/builder/proto-fields.ts';

function print(chunks: readonly string[], name = 'RUN x'): string[] {
  const printed: string[] = [];
  const printer = new ProgressPrinter([Buffer.from('hunter22\nsecond line\n//npm.test/:_authToken=npm_abc')], (text) =>
    printed.push(text),
  );
  printer.take(writeFields({ 1: writeFields({ 1: 'id', 3: name, 5: '' }) }));
  for (const chunk of chunks) printer.take(writeFields({ 3: writeFields({ 1: 'id', 4: chunk }) }));
  printer.take(writeFields({ 1: writeFields({ 1: 'id', 5: '', 6: '' }) }));
  return printed;
}

it('masks secrets that span chunks or lines, and removes colours', () => {
  expect(print(['\u001b[31ma hun', 'ter22\r\nsecond', ' line']).join('')).toBe('#1 RUN x\n#1 a ***\n#1 ***\n#1 DONE\n');
});

it('masks the token of a configuration file, and a secret at which a long line is cut', () => {
  expect(print(['got npm_abc\n'])[1]).toBe('#1 got ***\n');
  expect(print([`${'x'.repeat(20_000)}hun`, 'ter22\n']).join('')).not.toMatch(/hun|ter22/);
});

it('does not buffer an endless line', () => {
  const lengths = print(Array(100).fill('x'.repeat(10_000))).map(({ length }) => length);
  expect(Math.max(...lengths)).toBeLessThan(30_000);
});

it.each(['[secret 1/2] ', ''])(
  "names a base image by its digest, because the step may be another team's (%s)",
  (stage) => {
    expect(print([], `${stage}FROM 127.0.0.1:5000/blue/secret@sha256:0a1b`)[0]).toBe('#1 FROM sha256:0a1b\n');
  },
);
