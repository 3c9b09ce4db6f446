import { withoutUndefined } from '../../../../protocol/foundation/setting-reader.ts';
import type { RoleSpec } from '../../../../protocol/schemas/workloads/version.ts';
import { parseDurationOrSeconds, writeDuration } from '../../../../protocol/units.ts';
import type { roleCheckKinds } from '../../../../protocol/workloads/role-settings.ts';
import { lines, parseInteger } from '../../../format/rules.ts';

/** The raw values of one role's fields. */
export interface RoleDraft {
  readonly key: string;
  readonly name: string;
  readonly kind: (typeof roleCheckKinds)[number];
  readonly port: string;
  readonly path: string;
  readonly command: string;
  readonly isShared: boolean;
  readonly isDefault: boolean;
  readonly interval: string;
  /** Its settings without a form field are preserved. */
  readonly before: RoleSpec;
}

export const roleDraftOf = (role: RoleSpec, key: string): RoleDraft => ({
  key,
  name: role.name,
  kind: role.tcp ? 'tcp' : role.command ? 'command' : 'http',
  port: String((role.http ?? role.tcp)?.port ?? ''),
  path: role.http?.path ?? '',
  command: role.command?.join('\n') ?? '',
  isShared: role.shared === true,
  isDefault: role.default === true,
  interval: role.intervalMs === undefined ? '' : writeDuration(role.intervalMs),
  before: role,
});

/** Text that cannot be parsed becomes 0, which the schema refuses at that field. */
export function roleOf(draft: RoleDraft): RoleSpec {
  const { http, tcp: _tcp, command, shared: _shared, default: _default, intervalMs: _interval, ...kept } = draft.before;
  const port = parseInteger(draft.port) ?? 0;
  const checks = {
    http: { http: { ...withoutUndefined({ ...http, path: draft.path.trim() || undefined }), port } },
    tcp: { tcp: { port } },
    // An argument may have several lines.
    command: { command: draft.command === command?.join('\n') ? command : lines(draft.command) },
  };
  return {
    ...kept,
    name: draft.name.trim(),
    ...checks[draft.kind],
    ...(draft.isShared && { shared: true }),
    ...(draft.isDefault && { default: true }),
    ...(draft.interval.trim() !== '' && { intervalMs: parseDurationOrSeconds(draft.interval) ?? 0 }),
  };
}
