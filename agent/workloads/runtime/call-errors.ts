import { ShoalError } from '../../../protocol/errors.ts';
import { msg } from '../../../protocol/messages/message.ts';
import { isLost } from '../../foundation/docker/engine.ts';

/** The forced removal kills a container that did not stop. Give up only if the engine is unreachable. */
export function unlessLost(error: unknown): void {
  if (!(error instanceof ShoalError) || isLost(error)) throw error;
}

/** Names an extra container in Docker's error. `not-found` would be taken for a removal of the main container. */
export function labelled(name: string, error: unknown): never {
  if (!(error instanceof ShoalError)) throw error;
  const code = error.code === 'not-found' ? 'create-failed' : error.code;
  throw new ShoalError(code, msg('common.labelled', { label: name, text: error.codedMessage }), { cause: error });
}
