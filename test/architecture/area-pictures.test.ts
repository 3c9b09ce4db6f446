import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { declarations } from '../../agent/daemon/modules.ts';
import { root } from './import-graph.ts';

/** Matches the label of a plain box, such as `id["versions<br>files"]`. agent/README.md reserves that shape for record kinds. */
const RECORD_BOX = /(?<=\w\[")[^"]+(?="\])/g;

const areaOf = ({ folder }: { readonly folder: string }) => folder.split('/')[0] ?? '';

function drawnKindsOf(area: string): string[] {
  const page = readFileSync(join(root, 'agent', area, 'README.md'), 'utf8');
  return (page.match(RECORD_BOX) ?? []).flatMap((label) => label.split('<br>'));
}

function declaredKindsOf(area: string): string[] {
  return declarations
    .filter((module) => areaOf(module) === area)
    .flatMap(({ records = [] }) => records.map(({ name }) => name));
}

it.each([...new Set(declarations.map(areaOf))])(
  'agent/%s/README.md draws each record kind of its area once, and no other',
  (area) => {
    expect(drawnKindsOf(area).sort()).toEqual(declaredKindsOf(area).sort());
  },
);
