import { ShoalError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Catalog } from '../../../foundation/catalog/catalog.ts';
import type { AnyRecordKind } from '../../../foundation/catalog/core/record-kind.ts';

/** Returns a function that makes a signal for long work. The signal aborts once a change of these kinds makes `isWanted` false. */
export function watchWhile(catalog: Pick<Catalog, 'onChange'>, kinds: readonly AnyRecordKind[]) {
  const checks = new Set<() => void>();
  catalog.onChange((keys) => {
    if (checks.size > 0 && keys.some((key) => kinds.some((kind) => kind.owns(key))))
      for (const check of checks) check();
  });
  return (isWanted: () => boolean, stopped: AbortSignal): Disposable & { readonly signal: AbortSignal } => {
    const unwanted = new AbortController();
    const check = () => isWanted() || unwanted.abort(new ShoalError('cancelled', msg('apps.cancelled')));
    checks.add(check);
    return { signal: AbortSignal.any([stopped, unwanted.signal]), [Symbol.dispose]: () => void checks.delete(check) };
  };
}
