import { expect, it } from 'vitest';
import { gitDraftOf, settingsOfDraft, withUrl } from '../../../console/screens/stacks/deploys/git/git-draft.ts';
import { newDraft, requestOf } from '../../../console/screens/stacks/deploys/stack-draft.ts';
import type { GitSettings } from '../../../protocol/schemas/stacks/git-stack.ts';

const file = (path: string, content?: string) =>
  ({ path, kind: 'file', mode: 0o644, ...(content && { contentBase64: btoa(content) }) }) as const;

const stored = newDraft('shop', {
  source: {
    deploy: 4,
    files: [file('.env'), file('a.yml', 'a'), file('logo.png', '\xff'), file('password'), file('z.yml', 'z')],
    composeFiles: ['./z.yml', 'a.yml'],
    envFiles: [],
    profiles: ['debug'],
    routes: ['web=a.test:80', 'web=b.test:80'],
    variables: [],
    images: [],
  },
});

it('sends nothing of a stored source that the user has not changed', () => {
  expect(stored.compose).toBe('z');
  expect(requestOf(stored).compose).toEqual({ files: {}, keepFiles: true, removeFiles: [], ifDeploy: 4 });
});

it('replaces a withheld file with an upload, and names what the user has removed', () => {
  const upload = { uploadName: 'new', path: './password', text: 'new', isMerged: false };
  const files = [...stored.files.filter(({ path }) => path !== 'a.yml'), upload];
  expect(requestOf({ ...stored, files, profiles: '', routes: 'web=b.test:80' }).compose).toMatchObject({
    files: { password: 'new' },
    removeFiles: ['a.yml'],
    composeFiles: ['z.yml'],
    removeProfiles: ['debug'],
    removeRoutes: ['web=a.test:80'],
  });
});

it('keeps the git settings, but sends the stored token to no other server', () => {
  const settings: GitSettings = {
    url: 'https://git.test/a',
    auth: { type: 'token', secret: 'git' },
    pollIntervalMs: 0,
    buildLimits: { memoryBytes: 2 ** 30, cpuMilli: 500 },
  };
  const moved = (url: string) => settingsOfDraft(withUrl(gitDraftOf(settings), url), settings);
  expect(moved('https://git.test/b')).toMatchObject({ ...settings, url: 'https://git.test/b' });
  for (const url of ['https://git.test.evil/a', 'http://git.test/a']) expect(moved(url).auth).toBeNull();
});
