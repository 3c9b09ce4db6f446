import type { FastifyError } from 'fastify';
import Type from 'typebox';
import { expect, test } from 'vitest';
import { lazyValidation } from '../../../../agent/foundation/http/validation.ts';
import { validationError } from '../../../../agent/foundation/http/validation-error.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';

const schema = Type.Object(
  {
    image: Type.String(),
    mode: Type.Optional(Type.Union([Type.Literal('job'), Type.Literal('cron')])),
    ports: Type.Optional(Type.Array(Type.Integer())),
  },
  { additionalProperties: false },
);

function errorsOf(body: unknown): string[] {
  const validate = lazyValidation(() => ({}))({ schema, httpPart: 'body', method: 'POST', url: '/' });
  validate(body);
  const { fieldErrors } = validationError({ validation: validate.errors } as FastifyError);
  return fieldErrors.map(({ pointer, detail }) => `${pointer} ${formatMessage(detail)}`);
}

test('reports each invalid field once, and corrects a misspelled key', () => {
  expect(errorsOf({ imgae: 'nginx', mode: 'x', ports: ['80'] })).toEqual([
    '/image is required',
    '/imgae is not a known field (did you mean "image"?)',
    expect.stringMatching(/^\/ports\/0 /),
    expect.stringMatching(/^\/mode .*job.*cron/),
  ]);
});

test('limits the errors of a hostile body', () => {
  expect(errorsOf({ image: 'nginx', ports: Array(500).fill('') })).toHaveLength(20);
  expect(errorsOf({ image: 'nginx', ports: Array(50_000).fill('') })).toHaveLength(1);
});
