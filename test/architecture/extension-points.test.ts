import { globSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { declarations } from '../../agent/daemon/modules.ts';
import type { ExtensionPoint } from '../../agent/foundation/lib/extensions.ts';
import { importsOf, root } from './import-graph.ts';

const files = globSync('agent/**/extension-points.ts', { cwd: root });
const added = new Set(declarations.flatMap(({ adds = {} }) => Object.values(adds).map(({ name }) => name)));

// Implementations are found by this name, so two points must never share one.
it.each(files)('%s names each point after its module and its export, and some module adds to it', async (file) => {
  const exported: Record<string, ExtensionPoint<unknown> | (() => ExtensionPoint<unknown>)> = await import(
    join(root, file)
  );
  for (const [key, point] of Object.entries(exported)) {
    const { name } = typeof point === 'function' ? point() : point;
    expect(name).toBe(`${basename(dirname(file))}.${key}`);
    expect(added).toContain(name);
  }
});

it('extension points load no code of their module', () => {
  const loaded = files.flatMap(importsOf).filter(({ isTypeOnly }) => !isTypeOnly);
  expect(loaded.filter(({ file, target }) => target.startsWith(`${dirname(file)}/`))).toEqual([]);
});
