import { appendFileSync } from 'node:fs';
import { join } from 'node:path';
import { hashHex } from '../../../foundation/lib/core/hash.ts';
import { readIfPresent, writePrivateFile } from '../../../foundation/lib/local-files.ts';
import { NetworkModel } from '../core/network-model.ts';
import type { NetworkUpdate } from '../core/network-state.ts';

/** The journal may be this much larger than the state, so that a small state is not rewritten all the time. */
const SLACK_BYTES = 2 ** 20;

/**
 * Keeps the state across restarts of the service: whole in `state.json`, and the updates since then in a journal.
 * A crash can come between the writes of the two files, so the journal starts with the hash of the state that it continues.
 */
export class SavedState {
  readonly #statePath: string;
  readonly #journalPath: string;
  #roomBytes = 0;

  constructor(directory: string) {
    this.#statePath = join(directory, 'state.json');
    this.#journalPath = join(directory, 'updates.jsonl');
  }

  async read(): Promise<NetworkModel | undefined> {
    const text = (await readIfPresent(this.#statePath))?.toString();
    if (text === undefined) return undefined;
    const model = new NetworkModel(JSON.parse(text));
    // A crash may have left the last line unfinished.
    const [hash, ...lines] = (await readIfPresent(this.#journalPath))?.toString().split('\n').slice(0, -1) ?? [];
    if (hash === hashHex(text)) for (const line of lines) model.apply(JSON.parse(line));
    return model;
  }

  /** Saves a model. `update` is its only change since the last call, which must have succeeded. */
  async write(model: NetworkModel, update?: NetworkUpdate): Promise<void> {
    const line = update && `${JSON.stringify(update)}\n`;
    this.#roomBytes -= line?.length ?? 0;
    // The directory is in memory, so the write does not block.
    if (line !== undefined && this.#roomBytes > 0) return appendFileSync(this.#journalPath, line, { mode: 0o600 });
    const text = JSON.stringify(model.state());
    await writePrivateFile(this.#statePath, text);
    await writePrivateFile(this.#journalPath, `${hashHex(text)}\n`);
    this.#roomBytes = text.length + SLACK_BYTES;
  }
}
