import { expect, it } from 'vitest';
import { messageParts } from '../../../console/format/message-parts.ts';
import { formatField } from '../../../console/format/name.ts';
import { translate } from '../../../console/text/zh/index.ts';
import { formatMessage, type Message, msg, toDetail, verbatim } from '../../../protocol/messages/message.ts';

const id = `op_${'0'.repeat(26)}`;

/** Writes each part that is not plain text as `[type text]`. */
const show = (text: string, coded?: Message): string =>
  messageParts(text, coded)
    .map((part) => {
      if (part.type === 'text') return part.text;
      return `[${part.type} ${part.text}]`;
    })
    .join('');

it.each([
  [
    `Operation ${id} is running. Wait for it with "shoal op watch ${id}".`,
    `[id Operation] is running. Wait for it with [code shoal op watch ${id}].`,
  ],
  [`操作 ${id} 正在运行。请用“shoal op ls”查看。`, '[id 操作]正在运行。请用[code shoal op ls]查看。'],
  [
    'Remove the link first with: shoal db unlink shop/db shop',
    'Remove the link first with: [code shoal db unlink shop/db shop]',
  ],
  ['It is failing (see shoal logs shop/web): no', 'It is failing (see [code shoal logs shop/web]): no'],
  ['To delete it, run: shoal stack rm shop --purge', 'To delete it, run: [code shoal stack rm shop --purge]'],
  ['Run `shoal db show STACK/NAME`.', 'Run [code shoal db show STACK/NAME].'],
  ['Run `shoal db ha shop/db --off`, and try again.', 'Run [code shoal db ha shop/db --off], and try again.'],
  [
    'For a trusted one, run `shoal setting set acme --email ADDRESS`.',
    'For a trusted one, run [code shoal setting set acme --email ADDRESS].',
  ],
  ['Check it with shoal doctor or remove it.', 'Check it with [code shoal doctor] or remove it.'],
  ['Put x-shoal under a service.', 'Put x-shoal under a service.'],
])('shows %s', (text, shown) => expect(show(text)).toBe(shown));

it('sets output as code in each language, and reads no command in it', () => {
  const output = 'Traceback:\n  run shoal status';
  const message = msg('runtime.with-last-output', { reason: verbatim('no memory'), output });
  expect(show(formatMessage(message), message)).toBe(`[code no memory]; last output: [output ${output}]`);
  expect(show(translate(message) ?? '', message)).toBe(`[code no memory]；最后的输出：[output ${output}]`);
});

it('sets a need as code, and reads no command in it', () => {
  const need = 'binds=/srv/"shoal team show red":/data';
  const message = msg('needs.field-foreign', { need });
  expect(show(formatMessage(message), message)).toBe(`[code ${need}], which the team does not own`);
});

it('finds output that is short, or that was cut', () => {
  const short = msg('runtime.check-output', { code: 1, output: '1' });
  expect(show(formatMessage(short), short)).toBe('exit code 1: [output 1]');
  const { detail, codedDetail } = toDetail(msg('stacks.last-output', { output: 'x'.repeat(999) }), 200);
  expect(show(detail, codedDetail)).toMatch(/^Its last output: \[output x+\]$/);
});

it.each([
  ['/spec/memoryReservationBytes', 'memory reservation'],
  ['/spec/ports/0/hostPort', 'ports › #1 › host port'],
  ['/spec/env/apiKeyMs', 'env › apiKeyMs'],
])('names the field %s', (pointer, name) => expect(formatField(pointer)).toBe(name));
