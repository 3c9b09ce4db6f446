import { describe, expect, it } from 'vitest';
import { apiMessages } from '../../../console/text/zh/api/index.ts';
import { translate } from '../../../console/text/zh/index.ts';
import { english } from '../../../protocol/messages/english.ts';
import { msg, verbatim } from '../../../protocol/messages/message.ts';
import { PLACEHOLDER } from '../../../protocol/messages/template.ts';

/** The names of the placeholders that show a value. A plural form alone does not: Chinese has no plurals. */
const shownNames = (template: string): string[] =>
  [
    ...new Set([...template.matchAll(PLACEHOLDER)].flatMap(([, name = '', one]) => (one === undefined ? [name] : []))),
  ].sort();

const mapValues = <T>(table: Readonly<Record<string, string>>, map: (template: string) => T) =>
  Object.fromEntries(Object.entries(table).map(([code, template]) => [code, map(template)]));

describe('API messages in Chinese', () => {
  it('have the same placeholders as the English templates', () => {
    expect(mapValues(apiMessages, shownNames)).toEqual(mapValues(english, shownNames));
  });

  it('contain no untranslated English sentences', () => {
    const isEnglish = (template: string) => / (is|was|were|are|of|to|the) /.test(template);
    expect(Object.values(apiMessages).filter(isEnglish)).toEqual([]);
  });

  it('translate nested messages and leave verbatim text as it is', () => {
    const lines = [msg('common.labelled', { label: 'h1', text: msg('common.unexpected-error') }), verbatim('EIO')];
    expect(translate(msg('common.lines', { lines }))).toBe('h1：代理遇到意外错误，详情见其日志。\nEIO');
  });

  it.each([undefined, 'text', { code: 'future.code', params: {} }, { code: 'common.lines', params: null }])(
    'are not available for %j, so the console shows the English text',
    (message) => expect(translate(message)).toBeUndefined(),
  );
});
