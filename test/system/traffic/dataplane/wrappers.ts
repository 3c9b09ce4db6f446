import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { vi } from 'vitest';

const PATH = `${process.env.PATH}:/usr/sbin:/sbin`;

/** Puts scripts in front of the programs that network services start from now on. */
export class Wrappers implements Disposable {
  readonly #folder = mkdtempSync(join(tmpdir(), 'shoal-wrappers-'));

  constructor() {
    vi.stubEnv('PATH', `${this.#folder}:${PATH}`);
  }

  /** Makes a program fail with this error whenever its arguments match a shell pattern. */
  break(program: string, pattern: string, error: string) {
    const path = this.#wrap(
      program,
      `case "$*" in ${pattern}) echo >>"$0.failures"; echo '${error}' >&2; exit 1 ;; esac`,
    );
    return { repair: () => rmSync(path), failures: () => readFileSync(`${path}.failures`).length };
  }

  /** Returns a function that lists the arguments of each start of a program. */
  record(program: string): () => string[] {
    const log = `${this.#wrap(program, 'echo "$*" >>"$0.starts"')}.starts`;
    return () => (existsSync(log) ? readFileSync(log, 'utf8').trimEnd().split('\n') : []);
  }

  [Symbol.dispose](): void {
    vi.unstubAllEnvs();
    rmSync(this.#folder, { recursive: true });
  }

  #wrap(program: string, before: string): string {
    const path = join(this.#folder, program);
    writeFileSync(path, `#!/bin/sh\n${before}\nPATH='${PATH}' exec ${program} "$@"`, { mode: 0o755 });
    return path;
  }
}
