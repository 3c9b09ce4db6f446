import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll } from 'vitest';
import { FakeEngine } from '../../../../agent/foundation/docker/engine-fake.ts';
import { FakeClock } from '../../../../agent/foundation/lib/clock-fake.ts';
import { engineSuite } from './engine.suite.ts';

const folder = mkdtempSync(join(tmpdir(), 'shoal-engine-'));
afterAll(() => rmSync(folder, { recursive: true }));
const readFile = (path: string) => (existsSync(path) ? readFileSync(path, 'utf8') : undefined);

engineSuite('fake', async () => {
  const clock = new FakeClock();
  const engine = new FakeEngine({
    clock,
    images: ['shoal-test:1', 'shoal-test:3'],
    createMs: 10,
    startMs: 150,
    readFile,
  });
  return { engine, image: 'shoal-test:1', spareImage: 'shoal-test:3', pass: (ms) => clock.advance(ms), folder };
});
