import { execFile } from 'node:child_process';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import type { Generated } from '../generate.ts';

const run = promisify(execFile);
const banner = '// Generated from protocol/proto by scripts/generate.ts. Do not edit.\n';

/** Generates one module with the encoders and decoders of all messages in `protocol/proto`, and its type declarations. */
export async function protobuf(root: string): Promise<readonly Generated[]> {
  const bin = join(root, 'node_modules', '.bin');
  const proto = join(root, 'protocol', 'proto');
  const sources = ['auction', 'call', 'gossip', 'join'].map((name) => join(proto, `${name}.proto`));
  const scratch = await mkdtemp(join(tmpdir(), 'shoal-generate-'));
  try {
    const commented = join(scratch, 'commented.js');
    const options = [
      'no-create',
      'no-verify',
      'no-convert',
      'no-delimited',
      'no-typeurl',
      'no-service',
      'force-number',
    ];
    const pbjs = ['-t', 'static-module', '-w', 'esm', '-p', proto, ...options.map((option) => `--${option}`)];
    const { stdout: script } = await run(join(bin, 'pbjs'), [...pbjs, '--no-comments', ...sources]);
    // pbts derives the types from JSDoc comments, so it needs a second copy that has them.
    const { stdout: source } = await run(join(bin, 'pbjs'), [...pbjs, ...sources]);
    await writeFile(commented, source);
    const { stdout: types } = await run(join(bin, 'pbts'), [commented]);
    return [
      { path: 'protocol/generated/wire.js', text: banner + withNumbers(script) },
      { path: 'protocol/generated/wire.d.ts', text: banner + types.replace(/^import Long = .*\n/m, '') },
    ];
  } finally {
    await rm(scratch, { recursive: true });
  }
}

/** Makes 64-bit fields decode as plain numbers. All of Shoal's sizes and counters stay below 2^53, and the decoders check that. */
function withNumbers(script: string): string {
  const imported = /^import \$protobuf from "protobufjs\/minimal\.js";\n/m;
  if (!imported.test(script)) throw new Error('cannot find the protobufjs import in the output of pbjs');
  return script.replace(imported, (line) => `${line}$protobuf.util.Long = null;\n$protobuf.configure();\n`);
}
