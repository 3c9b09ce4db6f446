import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { measure } from '../../scripts/size.d/measure.ts';
import { root } from './import-graph.ts';

const size = await measure();

it('finds every total, and gives each line to one area', () => {
  expect(Object.values(size.totals)).not.toContain(0);
  const inParts = size.areas.reduce((sum, row) => sum + row.agent + row.protocol + row.cli + row.console, 0);
  expect(inParts).toBe(size.totals.lines);
});

it('fails the check for a total that exceeds its budget, but not for one that equals it, or for lines and files', () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'shoal-size-'));
  const budget = join(folder.path, 'budget.json');
  const { cliCommands } = size.totals;
  writeFileSync(budget, JSON.stringify({ ...size.totals, lines: 1, files: 1, cliCommands: cliCommands - 1 }));
  const args = [join(root, 'scripts/size.d/main.ts'), '--check', '--json', '--budget', budget];
  const { status, stdout, stderr } = spawnSync(process.execPath, args, { cwd: tmpdir(), encoding: 'utf8' });
  expect(status).toBe(1);
  expect(JSON.parse(stdout)).toEqual(size);
  expect(stderr.trim().split('\n')).toEqual([
    `error: the product has ${cliCommands} CLI commands, but the budget is ${cliCommands - 1}`,
    expect.stringContaining('only in a commit that says why'),
  ]);
});
