import { type Message, msg } from '../../messages/message.ts';
import type { SourceLocation } from '../../schemas/stacks/stack-document.ts';

const DEPTH_MAX = 64;

/** Ends the loading of an invalid project. `loadProject` turns it into a notice. */
export class LoadError extends Error {
  readonly at: SourceLocation | undefined;
  readonly reason: Message;

  constructor(at: SourceLocation | undefined, reason: Message) {
    super(reason.code);
    this.at = at;
    this.reason = reason;
  }
}

/** Limits a recursion that the input controls. */
export function checkDepth(depth: number, at: SourceLocation): void {
  if (depth > DEPTH_MAX) throw new LoadError(at, msg('loader.too-deep', { max: DEPTH_MAX }));
}
