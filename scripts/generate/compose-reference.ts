import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type KeyRule, keyTable } from '../../protocol/compose/mapping/key-table.ts';
import { formatMessage } from '../../protocol/messages/message.ts';
import type { Generated } from '../generate.ts';

const PATH = 'docs/reference/compose.md';
const MARKER = '<!-- The rest is generated from protocol/compose/mapping/key-table.ts by npm run generate. -->';
const LABELS = { supported: 'Supported', ignored: 'Ignored', refused: '**Refused**' };

function rowOf(rule: KeyRule, prefix: string): string {
  const keys = rule.keys.map((key) => `\`${prefix}${key}\``).join(', ');
  const details = rule.support === 'supported' ? rule.remark : formatMessage(rule.reason).replace(/\.$/, '');
  return `| ${keys} | ${LABELS[rule.support]} | ${details} |`;
}

/** Generates the support matrix at the end of the Compose reference. */
export async function composeReference(root: string): Promise<readonly Generated[]> {
  const [introduction] = (await readFile(join(root, PATH), 'utf8')).split(MARKER);
  const tables = [...Map.groupBy(keyTable, ([path]) => path.split('.')[0])].map(([name, sections]) => {
    const rows = sections.flatMap(([path, rules]) =>
      rules.map((rule) => rowOf(rule, [...path.split('.').slice(2), ''].join('.'))),
    );
    return [
      name ? `### Keys of ${name}` : '### Top-level keys',
      '',
      '| Keys | Support | Details |',
      '|---|---|---|',
      ...rows,
    ].join('\n');
  });
  return [{ path: PATH, text: `${introduction}${MARKER}\n\n${tables.join('\n\n')}\n` }];
}
