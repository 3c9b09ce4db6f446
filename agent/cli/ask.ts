import { createInterface } from 'node:readline/promises';
import { Writable } from 'node:stream';
import type { Session } from './session.ts';

export const canAsk = ({ io }: Session): boolean => io.in.isTTY === true && io.err.isTty;

/** Prompts for one line on the terminal. */
export async function ask(session: Session, prompt: string, { isHidden = false } = {}): Promise<string> {
  const { io, signal } = session;
  const silent = new Writable({ write: (_chunk, _encoding, done) => done() });
  const lines = createInterface({ input: io.in, output: silent, terminal: isHidden });
  io.err.write(prompt);
  const response = await lines.question('', { signal }).finally(() => lines.close());
  if (isHidden) io.err.write('\n');
  return response;
}
