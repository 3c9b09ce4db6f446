import { namespaceOf } from '../../../protocol/image-reference.ts';
import {
  isBackupOperation,
  isImageOperation,
  isMoveOperation,
  isSequential,
  type Operation,
} from '../../../protocol/schemas/foundation/operation.ts';
import type { Resource } from '../catalog/core/permission.ts';

/** Returns what an operation belongs to. The operation has the same read permission. */
export function resourceOfOperation(operation: Operation): Resource {
  if (isSequential(operation)) return operation.stack ? { type: 'stack', stack: operation.stack } : { type: 'mesh' };
  if (
    isMoveOperation(operation) ||
    isBackupOperation(operation) ||
    operation.kind === 'mesh-upgrade' ||
    operation.kind === 'reboot'
  )
    return { type: 'mesh' };
  if (!isImageOperation(operation)) return { type: 'stack', stack: operation.stack };
  const namespace = operation.image && namespaceOf(operation.image.repository);
  return namespace === undefined ? { type: 'mesh' } : { type: 'namespace', namespace };
}
