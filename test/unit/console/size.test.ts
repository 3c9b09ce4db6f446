import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { build } from 'vite';
import { expect, it, onTestFinished, vi } from 'vitest';

const BUDGET_BYTES = 92_000;

/** Checks that the console opens quickly on a slow link: the first load is small, and large features are loaded lazily. */
it('loads at most 92 kB, compressed, before the first screen, with no inline code', async () => {
  // With vitest's value, Vite would add the checkout's path to the code, and the size would depend on that path.
  vi.stubEnv('NODE_ENV', 'production');
  onTestFinished(() => void vi.unstubAllEnvs());
  const configFile = join(import.meta.dirname, '../../../console/vite.config.ts');
  const built = await build({ configFile, build: { write: false }, logLevel: 'silent' });
  const { output } = (Array.isArray(built) ? built[0] : built) as {
    output: readonly {
      type: string;
      fileName: string;
      isEntry?: boolean;
      imports?: readonly string[];
      code?: string;
      source?: string | Uint8Array;
    }[];
  };
  const page = output.find(({ fileName }) => fileName === 'index.html');
  const html = String(page?.source);
  // Count the files that index.html references and their static imports, but not dynamic imports.
  const names = new Set(['index.html']);
  for (const [, name = ''] of html.matchAll(/(?:src|href)="\.\/(assets\/[^"]+)"/g)) names.add(name);
  for (const name of names)
    for (const needed of output.find((one) => one.fileName === name)?.imports ?? []) names.add(needed);
  const first = output.filter(({ fileName }) => names.has(fileName));
  const bytes = first.map(({ code, source }) => gzipSync(code ?? source ?? '').length).reduce((a, b) => a + b, 0);
  expect(names.size).toBeGreaterThan(2);
  for (const heavy of ['shell', 'metrics', 'logs', 'deploy', 'network', 'topology']) {
    expect([...names].filter((name) => name.startsWith(`assets/${heavy}-`))).toEqual([]);
    expect(output.some(({ fileName }) => fileName.startsWith(`assets/${heavy}-`))).toBe(true);
  }
  expect(bytes).toBeGreaterThan(10_000);
  expect(bytes).toBeLessThan(BUDGET_BYTES);
  expect(html).not.toMatch(/<script(?![^>]*src=)|<style|style=|https?:/);
});
