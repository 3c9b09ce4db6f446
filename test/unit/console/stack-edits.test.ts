import { expect, it } from 'vitest';
import {
  changeListOf,
  countOf,
  noEditsOf,
  overwrittenFiles,
  requestOf,
  withFile,
} from '../../../console/screens/stacks/deploys/source/stack-edits.ts';
import type { StackExport } from '../../../protocol/schemas/stacks/stack-source.ts';

const sourceOf = (files: Record<string, string | undefined>): StackExport => ({
  files: Object.entries(files).map(([path, text]) => ({
    path,
    kind: 'file',
    mode: 0o644,
    ...(text && { contentBase64: btoa(text) }),
  })),
  composeFiles: [],
  envFiles: [],
  profiles: [],
  routes: [],
  variables: [],
  images: [],
});
const stored = { 'compose.yaml': 'a', 'compose.override.yaml': 'b', 'web.conf': 'c', password: undefined };
const source = sourceOf(stored);
const edit = (...steps: [string, string | null][]) =>
  steps.reduce((edits, [path, text]) => withFile(edits, source, path, text), noEditsOf(source));

it('forgets an edit that restores the stored text, and a new file that is removed', () => {
  expect(countOf(edit(['web.conf', 'x'], ['web.conf', 'c'], ['new', ''], ['new', null]))).toBe(0);
});

it('sends only the edited files, and the list of Compose files only if it changes', () => {
  expect(requestOf(edit(['web.conf', 'x']), source)).toEqual({
    files: { 'web.conf': 'x' },
    keepFiles: true,
    removeFiles: [],
  });
  expect(
    requestOf({ ...edit(['compose.override.yaml', null], ['more.yaml', 'm']), merged: ['more.yaml'] }, source),
  ).toEqual({
    files: { 'more.yaml': 'm' },
    keepFiles: true,
    removeFiles: ['compose.override.yaml'],
    composeFiles: ['compose.yaml', 'more.yaml'],
  });
});

it('compares with the latest source, and shows no text of a secret', () => {
  const edits = edit(['web.conf', 'mine'], ['compose.yaml', 'mine'], ['password', 'hush']);
  const latest = sourceOf({ ...stored, 'web.conf': 'theirs', 'compose.override.yaml': 'theirs' });
  expect(overwrittenFiles(edits, latest)).toEqual(['web.conf']);
  expect(changeListOf(edits, latest)).toEqual([
    { name: 'web.conf', kind: 'changed', from: 'theirs', to: 'mine' },
    { name: 'compose.yaml', kind: 'changed', from: 'a', to: 'mine' },
    { name: 'password', kind: 'changed' },
  ]);
});
