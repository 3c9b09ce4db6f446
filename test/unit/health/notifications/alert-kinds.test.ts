import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { ALERT_KINDS } from '../../../../protocol/alert-kinds.ts';

it('can silence exactly the kinds that the tables of the guides list', () => {
  const guides = ['alerts', 'notifications'].map((name) => readFileSync(`docs/guides/${name}.md`, 'utf8')).join('');
  const documented = guides.match(/(?<=^\|[^|]*`)[a-z]+\.[a-z-]+(?=`)/gm);
  expect(new Set(ALERT_KINDS)).toEqual(new Set(documented));
});
