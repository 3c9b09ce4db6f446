import { ShoalError } from '../../protocol/errors.ts';
import type { Authorize } from '../catalog/core/permission.ts';
import { may } from './core/access.ts';

/** Checks a permission. @throws ShoalError forbidden */
export const authorize: Authorize = (actor, action, resource) => {
  const access = may(actor, action, resource);
  if (!access.ok) throw new ShoalError('forbidden', access.reason);
};
