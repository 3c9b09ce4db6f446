import { expect, it } from 'vitest';
import { nextStepOf, stepsByKind } from '../../../agent/health/problems/next-steps.ts';
import { actionLink } from '../../../console/format/action-link.ts';
import { commandOf } from '../../../protocol/health/actions.ts';
import { formatMessage, msg } from '../../../protocol/messages/message.ts';
import { canLoseData, whyInvalid } from '../../mixed/checks/problem-rules.ts';

const names = { stack: 'shop', app: 'web' };
const steps = Object.entries(stepsByKind).map(([kind, step]) => ({
  kind,
  action: step({ ...names, subject: kind.startsWith('dns.') ? 'example.com' : 'one' }),
}));

it('has a valid request that loses no data for each kind of problem', () => {
  expect(steps.filter(({ action }) => whyInvalid(action) || canLoseData(action))).toEqual([]);
  expect(whyInvalid({ operation: 'changeHost', params: { host: 'h1' }, body: { cordoned: 1 } })).toBeDefined();
  expect(whyInvalid({ operation: 'getApp', params: { stack: 'shop', app: '' } })).toBeDefined();
});

it('has a screen for each next step, unless it needs a terminal', () => {
  const commands = steps.flatMap(({ action }) => (actionLink(action) ? [] : commandOf(action)));
  expect(commands.filter((command) => !/^(ssh|shoal (adopt|doctor)) /.test(command))).toEqual([]);
});

it('names the port that the container listens on', () => {
  const message = msg('health.refused-listening', { port: 8080, listening: msg('health.listens-on', { ports: [80] }) });
  const { advice, next } = nextStepOf({ kind: 'route.failing', ...names, message }, 'shop/web', undefined);
  expect([advice && formatMessage(advice), commandOf(next)]).toEqual([
    expect.stringContaining('to 80'),
    'shoal route ls shop/web',
  ]);
});
