import { expect, it } from 'vitest';
import { commandLink } from '../../../console/format/command-link.ts';
import { messageParts } from '../../../console/format/message-parts.ts';
import { formatField } from '../../../console/format/name.ts';
import { translate } from '../../../console/text/zh/index.ts';
import { formatMessage, type Message, msg, toDetail, verbatim } from '../../../protocol/messages/message.ts';
import { resourceKinds } from '../../../protocol/schemas/resource-kinds.ts';

const id = `op_${'0'.repeat(26)}`;

/** Writes each part that is not plain text as `[type text]`, and a link as `[URL]`. */
const show = (text: string, coded?: Message): string =>
  messageParts(text, coded)
    .map((part) => {
      if (part.type === 'text') return part.text;
      return part.type === 'link' ? `[${part.link.href}]` : `[${part.type} ${part.text}]`;
    })
    .join('');

it.each([
  [
    `Operation ${id} is running. Wait for it with "shoal op watch ${id}".`,
    `[id Operation] is running. Wait for it: [#/operations/${id}].`,
  ],
  [`操作 ${id} 正在运行。请用“shoal op ls”查看。`, '[id 操作]正在运行。请用[#/operations]查看。'],
  ['Remove the link first with: shoal db unlink shop/db shop', 'Remove the link first: [#/apps/shop/db]'],
  ['It is failing (see shoal logs shop/web): no', 'It is failing (see [#/apps/shop/web/logs]): no'],
  ['To delete it, run: shoal stack rm shop --purge', 'To delete it, run: [code shoal stack rm shop --purge]'],
  ['Run `shoal db show STACK/NAME`.', 'Run [code shoal db show STACK/NAME].'],
  ['Run `shoal db ha shop/db --off`, and try again.', 'Use [#/apps/shop/db], and try again.'],
  [
    'For a trusted one, run `shoal setting set acme --email ADDRESS`.',
    'For a trusted one, go to [#/network?tab=certificates].',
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
  ['db ha shop/db', '#/apps/shop/db', 'link.haOn'],
  ['db ha shop/db --off --force', '#/apps/shop/db', 'link.haOff'],
  ['db import', '#/apps?tab=databases', 'link.import'],
  ['volume rm STACK/VOLUME', '#/volumes', 'volume.delete'],
  ['restore shop --only shop/db-data-1', '#/stacks/shop/data?restore=latest&only=shop%2Fdb-data-1', 'link.restore'],
  ['restore shop --only db --at latest', '#/stacks/shop/data?restore=latest&only=db&at=latest', 'link.restore'],
  ['restore shop --backup bk_01 --allow-shared', '#/stacks/shop/data?restore=bk_01&shared=true', 'link.restore'],
  ['restart shop', '#/stacks/shop', 'kind.restart'],
  ['app undeploy shop/web', '#/apps/shop/web', 'undeploy.action'],
  ['route rm shop/web 0a1b2c3d4e5f', '#/apps/shop/web?tab=network', 'action.delete'],
  ['stack env rm shop NAME', '#/stacks/shop/variables', 'link.variables'],
  ['stack deploy shop --git URL', '#/deploy-stack/shop', 'link.redeploy'],
  ['setting set smtp --ca-file', '#/settings?tab=notifications', undefined],
])('links shoal %s to its control', (command, href, control) => {
  const link = commandLink(`shoal ${command}`);
  expect([link?.href, link?.control]).toEqual([href, control]);
});

it.each([
  ['a flag that the console lacks', 'stack transfer --force'],
  ['a value that the user needs', 'restore shop --only db --at 12:00'],
  ['files of the client', 'stack deploy'],
])('keeps a command with %s', (_, command) => expect(commandLink(`shoal ${command}`)).toBeUndefined());

it('has a page for each declared resource', () => {
  const commands = resourceKinds.map(
    ({ name, collection }) => `shoal ${collection ? `${collection.command} ls` : `setting show ${name}`}`,
  );
  expect(commands.filter((command) => !commandLink(command))).toEqual([]);
});

it.each([
  ['/spec/memoryReservationBytes', 'memory reservation'],
  ['/spec/ports/0/hostPort', 'ports › #1 › host port'],
  ['/spec/env/apiKeyMs', 'env › apiKeyMs'],
])('names the field %s', (pointer, name) => expect(formatField(pointer)).toBe(name));
