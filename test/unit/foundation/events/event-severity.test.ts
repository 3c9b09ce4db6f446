import { expect, it } from 'vitest';
import { matchesEvent } from '../../../../agent/foundation/events/event-filter.ts';
import { eventSeverity } from '../../../../agent/foundation/events/event-severity.ts';
import { msg } from '../../../../protocol/messages/message.ts';

it.each([
  ['host.dead', 'error'],
  ['certificate.order-failed', 'error'],
  ['container.unhealthy', 'warning'],
  ['route.breaker-opened', 'warning'],
  ['shell.opened', 'info'],
])('%s has severity %s', (kind, severity) => expect(eventSeverity({ kind })).toBe(severity));

it.each([
  [0, 'info'],
  [1, 'warning'],
])('an exit with code %s has severity %s', (code, severity) => {
  const codedMessage = msg('runtime.exited-after', { name: 'web', code, seconds: 1 });
  expect(eventSeverity({ kind: 'container.exited', codedMessage })).toBe(severity);
});

it('filters by a minimum severity', () => {
  const events = ['shell.opened', 'container.unhealthy', 'host.dead'].map((kind) => ({
    kind,
    id: '',
    at: '',
    message: '',
    source: '',
  }));
  expect(events.map(matchesEvent({ severity: 'warning' }))).toEqual([false, true, true]);
});
