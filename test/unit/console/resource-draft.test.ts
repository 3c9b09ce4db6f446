import { expect, it } from 'vitest';
import { formatQuantity } from '../../../console/format/quantity.ts';
import { draftOf, editDraft, isFolded, readDraft } from '../../../console/screens/foundation/resources/draft.ts';
import type { AnyValues } from '../../../protocol/resources/fields.ts';
import { signInPolicy } from '../../../protocol/schemas/foundation/sign-in-settings.ts';
import { notificationChannels } from '../../../protocol/schemas/health/notification.ts';
import { logForwards } from '../../../protocol/schemas/inspection/log-forward.ts';

const stored = { url: 'https://logs.test/in', headerName: 'x-key', isVerified: true };
const edited = (typed: Record<string, string>, kept = ['headerValue']) =>
  readDraft(logForwards, { ...draftOf(logForwards.fields, stored), ...typed }, stored, kept);

it('sends only what was edited, and keeps a secret whose control is empty', () => {
  expect(edited({ stack: ' shop ' })).toMatchObject({ isComplete: true });
  expect(edited({ stack: ' shop ' }).change).toEqual({ stack: 'shop' });
  expect(edited({ headerName: '' }).change).toEqual({ headerName: null });
  expect(edited({}, []).isComplete).toBe(false);
});

it('hides the fields that do not apply, and marks invalid ones', () => {
  expect(edited({ url: 'syslog+tcp://logs.test:514' }).shown).toEqual(['url', 'stack']);
  expect([...edited({ headerName: 'not a name' }).invalid.keys()]).toEqual(['headerName']);
});

it('selects the format of a pasted URL, and sends the one that the user chooses instead', () => {
  const url = 'https://ntfy.sh/alerts';
  const draft = editDraft(notificationChannels, { format: 'json' }, { url });
  expect(draft.format).toBe('ntfy');
  const { change } = readDraft(notificationChannels, { ...draft, format: 'json' }, { format: 'json' }, ['url']);
  expect(change).toEqual({ url, format: 'json' });
});

it('folds away a rare field until the item has a value of its own for it', () => {
  const folded = (item: AnyValues) =>
    Object.entries(logForwards.fields).flatMap(([name, field]) => (isFolded(name, field, item) ? name : []));
  expect(folded(stored)).toEqual(['isVerified', 'caPem']);
  expect(folded({ ...stored, isVerified: false })).toEqual(['caPem']);
});

it('shows whole days as days', () => {
  const textOf = (ssoMaxAgeMs: number) => draftOf(signInPolicy.fields, { ssoMaxAgeMs }).ssoMaxAgeMs;
  expect([textOf(30 * 86_400_000), textOf(36 * 3_600_000)]).toEqual(['30d', '36h']);
});

it.each([
  ['duration', 600_000, 'en', '10 minutes'],
  ['duration', 90_000, 'zh', '90秒钟'],
  ['size', 10 * 1024 ** 2, 'en', '10 MiB'],
  ['rate', 10 * 1024 ** 2, 'en', '10 MiB/s'],
  ['number', 10, 'en', undefined],
] as const)('shows the %s %d in %s as %s', (type, value, language, text) => {
  expect(formatQuantity(type, value, language)).toBe(text);
});
