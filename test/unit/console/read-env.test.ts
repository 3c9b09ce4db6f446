import { expect, it } from 'vitest';
import { readEnv } from '../../../console/screens/stacks/changes/read-env.ts';
import { changesOf, NO_EDITS, withValues } from '../../../console/screens/stacks/deploys/source/variable-edits.ts';
import { parseVariables } from '../../../protocol/compose/source/settings.ts';

it.each([
  '# a comment\n\nexport A=1\n  B = two words # a comment\nC=a#b=c\nD=\nE: yaml',
  "\uFEFFA=1\r\nKEY=\"-----BEGIN\r\nabc==\r\n-----END\"\r\nB='it\\'s $HOME # here'\r\n",
  `A=1\nB=\${A}x\nC="$A\\n\\$A"\nD=$$A\nE=5$\nA=2`,
])('reads %j as the agent does', (text) => {
  const { values, problems } = readEnv(text);
  expect(problems).toEqual([]);
  expect(values.size).toBeGreaterThan(2);
  expect(Object.fromEntries(values)).toEqual(parseVariables(text));
});

it('reports every line that it cannot read, and the names that occur twice', () => {
  const text = `A="two\nlines"\nnot a line\nONLY_A_NAME\nPASSWORD=pa$word\nB=\${STORED:-x}\nC=$SHOWN\nA=2\nD="open\nE=1`;
  const { values, duplicates, problems } = readEnv(text, new Map(Object.entries({ STORED: undefined, SHOWN: 's' })));
  expect(problems).toMatchObject([
    { line: 3, reason: { code: 'loader.invalid-env-line' } },
    { line: 4, reason: { code: 'loader.invalid-env-line' } },
    { line: 5, unknown: 'word' },
    { line: 6, unknown: 'STORED' },
    { line: 9, reason: { code: 'loader.unclosed-quote' } },
  ]);
  expect([Object.fromEntries(values), duplicates]).toEqual([{ A: '2', C: 's' }, ['A']]);
});

it('stops references that grow without limit', () => {
  const text = `A=xxxxxxxx\n${'A=$A$A$A$A\n'.repeat(40)}`;
  expect(readEnv(text).problems[0]).toMatchObject({ reason: { code: 'loader.too-large' } });
});

it('imports into the rows that exist, and counts an equal value as no change', () => {
  const listed = [{ name: 'SAME', value: '1' }, { name: 'HIDDEN' }, { name: 'KEPT' }];
  const typed = {
    ...NO_EDITS,
    added: [
      { name: 'NEW', value: 'old' },
      { name: '', value: '' },
    ],
  };
  const edits = withValues(typed, listed, readEnv('SAME=1\nHIDDEN=2\nNEW=3\nMORE=4').values);
  expect(changesOf(edits, listed)).toEqual({ HIDDEN: '2', NEW: '3', MORE: '4' });
  expect(changesOf({ ...edits, importText: 'LATER=5' }, listed)).toBeUndefined();
});
