import { expect, it } from 'vitest';
import { guestView, HIDDEN, hideConfig } from '../../../../agent/foundation/access/core/hide-config.ts';
import { msg, toDetail, verbatim } from '../../../../protocol/messages/message.ts';
import openApi from '../../../../protocol/openapi.json' with { type: 'json' };

interface Schema {
  readonly $ref?: string;
  readonly type?: string;
  readonly enum?: readonly unknown[];
  readonly anyOf?: readonly Schema[];
  readonly items?: Schema;
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly additionalProperties?: Schema | boolean;
}
const schemas = openApi.components.schemas as unknown as Readonly<Record<string, Schema>>;
const SECRET = 'hunter2';

/** Lists the path of every text in a schema. The key of a map is `name`, to which a user can set it. */
function textsOf(schema: Schema, path: readonly string[] = []): { path: readonly string[]; isChoice: boolean }[] {
  const name = schema.$ref?.split('/').at(-1);
  if (name !== undefined) return name === 'CodedMessage' ? [] : textsOf(schemas[name] ?? {}, path);
  if (schema.type === 'string') return [{ path, isChoice: schema.enum !== undefined }];
  return [
    ...[schema.anyOf ?? [], schema.items ?? []].flat().flatMap((each) => textsOf(each, path)),
    ...Object.entries(schema.properties ?? {}).flatMap(([key, each]) => textsOf(each, [...path, key])),
    ...(typeof schema.additionalProperties === 'object' ? textsOf(schema.additionalProperties, [...path, 'name']) : []),
  ];
}

const isShown = (path: readonly string[]) =>
  JSON.stringify(guestView(path.reduceRight<unknown>((value, key) => ({ [key]: value }), SECRET))).includes(SECRET);

it('shows and hides exactly the texts in the reviewed table', async () => {
  const ofStacks = `App AppAddress AppOperation Autoscaler Build BuildDefinition BuildWebhook Container Database DatabaseLink
    Decision DomainCheck Event GitStack Previews Route Run Secret Stack
    StackExport StackForge TrafficHistory Version Volume`;
  const others = Object.keys(schemas).filter((name) => schemas[name]?.properties?.stack !== undefined);
  const lines = [...new Set([...ofStacks.split(/\s+/), ...others])].sort().map((name) => {
    // Messages are tested below, and the other containers of a replica have the fields of the main one.
    const texts = textsOf(schemas[name] ?? {}).filter(
      ({ path }) => !path.some((key) => /^(detail|message|why|sidecars|initContainers)$/.test(key)),
    );
    const list = (wanted: typeof texts) => [...new Set(wanted.map(({ path }) => path.join('.')))].join(' ');
    const shown = texts.filter(({ path, isChoice }) => isShown(path) && !isChoice && !/(At|Id)$/.test(path.join()));
    return `${name}\n  shown: ${list(shown)}\n  hidden: ${list(texts.filter(({ path }) => !isShown(path)))}\n`;
  });
  await expect(lines.join('').replaceAll(' \n', '\n')).toMatchFileSnapshot('./guest-view.txt');
});

it('hides a field that is not listed, whatever its own fields are called', () => {
  const item = { stack: 'shop', replicas: 2, colour: SECRET, extra: { name: SECRET, stack: 'mine' } };
  expect(hideConfig({ items: [item] }, { mayRead: (stack) => stack === 'mine', isMeshGuest: false })).toEqual({
    items: [{ stack: 'shop', replicas: 2, colour: HIDDEN, extra: { name: HIDDEN, stack: HIDDEN } }],
  });
});

it('keeps the wording of a message, without the output or the errors that it quotes', () => {
  const result = msg('runtime.check-output', { code: 1, output: SECRET });
  const problems = [
    msg('runtime.with-last-check', { text: msg('runtime.became-unhealthy'), result }),
    verbatim(SECRET),
  ];
  const body = problems.map((each) => toDetail(each));
  for (const seen of [guestView(body), hideConfig(body, { mayRead: () => false, isMeshGuest: true })]) {
    expect(seen).toMatchObject([{ detail: 'became unhealthy; last check: exit code 1: (hidden)' }, { detail: HIDDEN }]);
    expect(JSON.stringify(seen)).not.toContain(SECRET);
  }
});

it.each([
  ['/image', true],
  ['/sidecars/tail/image', true],
  ['/command', false],
  ['/labels/image', false],
  ['/health/http/host', false],
  ['/initContainers/0/env/name', false],
  [`/files/~1${SECRET}`, false],
])('shows the difference at %s: %s', (path, isVisible) => {
  expect(JSON.stringify(guestView({ changes: [{ path, to: SECRET }] })).includes(SECRET)).toBe(isVisible);
});
