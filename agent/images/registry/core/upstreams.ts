import { upstreamOf } from '../../../../protocol/image-reference.ts';
import { limits } from '../../../../protocol/limits.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { Upstream, UpstreamRecord } from '../../../../protocol/schemas/images/image.ts';
import { teamRecords } from '../../../foundation/access/records.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { upstreamRecords } from '../records.ts';

/** Returns an upstream as the API shows it, without the encrypted password. */
export const upstreamView = ({ sealedPassword, ...shown }: UpstreamRecord): Upstream => ({
  ...shown,
  hasLogin: sealedPassword !== undefined,
});

/** Sets the URL and login of an upstream registry. Omitted fields are unchanged, and null removes a field. */
export function putUpstream(command: CommandOf<'upstream.put'>, view: CatalogView, context: DecideContext): Verdict {
  const { host, team } = command;
  const known = upstreamOf(`${host}/image`)?.host;
  if (known !== host) {
    const reason =
      known === undefined ? msg('images.field-host-format') : msg('images.field-host-alias', { host: known });
    return refuse('invalid-request', msg('images.invalid-upstream-host', { host, reason }), [
      { pointer: '/host', detail: reason },
    ]);
  }
  const key = upstreamRecords.key(host, team);
  const before = view.get(key);
  const refusal = checkOwner(command, view);
  if (refusal !== undefined) return refusal;
  const url = next(command.url, before?.url);
  const username = next(command.username, before?.username);
  const sealedPassword = next(command.sealedPassword, before?.sealedPassword);
  if ((username === undefined) !== (sealedPassword === undefined)) {
    const pointer = username === undefined ? '/username' : '/password';
    return refuse('invalid-request', msg('images.incomplete-login'), [
      { pointer, detail: msg('images.field-required') },
    ]);
  }
  const upstream: UpstreamRecord = {
    host,
    ...(team && { team }),
    ...((command.isShared ?? before?.isShared) && { isShared: true }),
    ...(url === undefined ? {} : { url }),
    ...(username === undefined ? {} : { username }),
    ...(sealedPassword === undefined ? {} : { sealedPassword }),
    updatedAt: timestamp(context),
    updatedBy: context.actor.id,
  };
  return { ok: true, writes: [{ key, value: upstream }], body: upstreamView(upstream), primaryKey: key };
}

function checkOwner({ host, team, isShared }: CommandOf<'upstream.put'>, view: CatalogView): Verdict | undefined {
  if (team !== undefined && view.get(teamRecords.key(team)) === undefined)
    return refuse('not-found', msg('access.not-found', { kind: 'team', name: team }));
  if (team !== undefined && isShared) return refuse('invalid-request', msg('image-access.team-login-shared'));
  const others = view.list(upstreamRecords.prefix()).filter(({ value }) => value.team === team && value.host !== host);
  if (others.length < limits.upstreams) return undefined;
  return refuse('conflict', msg('images.too-many-upstreams', { max: limits.upstreams }));
}

const next = <T>(change: T | null | undefined, before: T | undefined): T | undefined =>
  change === undefined ? before : (change ?? undefined);

/** Deletes the URL and login of an upstream registry. Its images can still be pulled if it needs neither. */
export function deleteUpstream(command: CommandOf<'upstream.delete'>, view: CatalogView): Verdict {
  const key = upstreamRecords.key(command.host, command.team);
  const upstream = view.get(key);
  if (upstream === undefined) {
    return refuse('not-found', msg('images.upstream-not-found', { host: command.host }), [
      { pointer: '/host', detail: msg('images.field-upstream-not-found') },
    ]);
  }
  return { ok: true, writes: [{ key, value: undefined }], body: upstreamView(upstream), primaryKey: key };
}
