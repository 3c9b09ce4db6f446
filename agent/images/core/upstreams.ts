import { upstreamOf } from '../../../protocol/image-reference.ts';
import { limits } from '../../../protocol/limits.ts';
import { msg } from '../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../protocol/schemas/commands.ts';
import type { Upstream, UpstreamRecord } from '../../../protocol/schemas/image.ts';
import { type CatalogView, type DecideContext, refuse, timestamp, type Verdict } from '../../catalog/core/verdict.ts';
import { upstreamRecords } from '../records.ts';

/** Returns an upstream as the API shows it, without the encrypted password. */
export const upstreamView = ({ sealedPassword, ...shown }: UpstreamRecord): Upstream => ({
  ...shown,
  hasLogin: sealedPassword !== undefined,
});

/** Sets the URL and login of an upstream registry. Omitted fields are unchanged, and null removes a field. */
export function putUpstream(command: CommandOf<'upstream.put'>, view: CatalogView, context: DecideContext): Verdict {
  const { host } = command;
  const known = upstreamOf(`${host}/image`)?.host;
  if (known !== host) {
    const reason =
      known === undefined ? msg('images.field-host-format') : msg('images.field-host-alias', { host: known });
    return refuse('invalid-request', msg('images.invalid-upstream-host', { host, reason }), [
      { pointer: '/host', detail: reason },
    ]);
  }
  const key = upstreamRecords.key(host);
  const before = view.get(key);
  if (before === undefined && view.list(upstreamRecords.prefix()).length >= limits.upstreams) {
    return refuse('conflict', msg('images.too-many-upstreams', { max: limits.upstreams }));
  }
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
    ...(url === undefined ? {} : { url }),
    ...(username === undefined ? {} : { username }),
    ...(sealedPassword === undefined ? {} : { sealedPassword }),
    updatedAt: timestamp(context),
    updatedBy: context.actor.id,
  };
  return { ok: true, writes: [{ key, value: upstream }], body: upstreamView(upstream), primaryKey: key };
}

const next = <T>(change: T | null | undefined, before: T | undefined): T | undefined =>
  change === undefined ? before : (change ?? undefined);

/** Deletes the URL and login of an upstream registry. Its images can still be pulled if it needs neither. */
export function deleteUpstream(command: CommandOf<'upstream.delete'>, view: CatalogView): Verdict {
  const key = upstreamRecords.key(command.host);
  const upstream = view.get(key);
  if (upstream === undefined) {
    return refuse('not-found', msg('images.upstream-not-found', { host: command.host }), [
      { pointer: '/host', detail: msg('images.field-upstream-not-found') },
    ]);
  }
  return { ok: true, writes: [{ key, value: undefined }], body: upstreamView(upstream), primaryKey: key };
}
