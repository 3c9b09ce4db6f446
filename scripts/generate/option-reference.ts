import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { containerOptions } from '../../protocol/workloads/container-options.ts';
import { shorthands } from '../../protocol/workloads/spec-shorthands.ts';
import type { Generated } from '../generate.ts';

const PATH = 'docs/reference/spec-file.md';
const TABLE = /(?<=\| Field \| Flag \| Example \|\n\|---\|---\|---\|\n)(?:\|.*\n)+/;

/** Generates the table of container options. It keeps the examples, which are edited there. A new option starts with its syntax. */
export async function optionReference(root: string): Promise<readonly Generated[]> {
  const page = await readFile(join(root, PATH), 'utf8');
  const [old] = TABLE.exec(page) ?? [];
  if (old === undefined) throw new Error(`${PATH} has no table of container options`);
  const rows = Object.entries(containerOptions).map(([name, option]) => {
    const field = Object.entries(shorthands).find(([, full]) => full === name)?.[0] ?? name;
    const flag = `\`--${option.flag}\``;
    const mark = option.reach === 'none' || option.reach === 'ceiling' ? '' : ' *';
    const syntax = 'syntax' in option ? option.syntax : { toggle: 'true', size: 'SIZE', number: 'NUMBER' }[option.kind];
    const example = new RegExp(`${flag} \\| (.*) \\|`).exec(old)?.[1] ?? `\`${syntax}\``;
    return `| \`${field}\`${mark} | ${flag} | ${example} |\n`;
  });
  return [{ path: PATH, text: page.replace(TABLE, () => rows.join('')) }];
}
