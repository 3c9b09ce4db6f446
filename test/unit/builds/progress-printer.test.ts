import { expect, it } from 'vitest';
import { ProgressPrinter } from '../../../agent/builds/builder/progress-printer.ts';
import { writeFields } from '../../../agent/builds/builder/proto-fields.ts';

function print(chunks: readonly string[]): string[] {
  const printed: string[] = [];
  const printer = new ProgressPrinter([Buffer.from('hunter22\nsecond line\n')], (text) => printed.push(text));
  printer.take(writeFields({ 1: writeFields({ 1: 'id', 3: 'RUN x', 5: '' }) }));
  for (const chunk of chunks) printer.take(writeFields({ 3: writeFields({ 1: 'id', 4: chunk }) }));
  printer.take(writeFields({ 1: writeFields({ 1: 'id', 5: '', 6: '' }) }));
  return printed;
}

it('masks secrets that span chunks or lines, and removes colours', () => {
  expect(print(['\u001b[31ma hun', 'ter22\r\nsecond', ' line']).join('')).toBe('#1 RUN x\n#1 a ***\n#1 ***\n#1 DONE\n');
});

it('does not buffer an endless line', () => {
  const lengths = print(Array(100).fill('x'.repeat(10_000))).map(({ length }) => length);
  expect(Math.max(...lengths)).toBeLessThan(30_000);
});
