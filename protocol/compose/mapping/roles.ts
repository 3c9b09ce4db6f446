import { limits } from '../../limits.ts';
import { msg } from '../../messages/message.ts';
import { readRole } from '../../role-settings.ts';
import type { RoleSpec } from '../../schemas/workloads/version.ts';
import { type App, isJob } from './context.ts';

/** Maps `x-shoal.roles`. */
export function mapRoles(app: App): RoleSpec[] | undefined {
  const field = app.main.get('x-shoal', 'roles');
  if (isJob(app)) return field.isSet ? field.ignore(msg('mapping.job')) : undefined;
  if (field.entries().length > limits.roles) return field.error(msg('mapping.too-many', { max: limits.roles }));
  return field.entries().flatMap((entry) => {
    const read = readRole(entry.key, entry.value);
    if (read.ok) return read.role;
    return (read.setting === undefined ? entry : entry.get(read.setting)).error(read.message) ?? [];
  });
}
