import { expect, it } from 'vitest';
import { draftOf, editDraft, readDraft } from '../../../console/screens/foundation/resources/draft.ts';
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
