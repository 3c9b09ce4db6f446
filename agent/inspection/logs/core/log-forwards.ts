import { type Message, msg } from '../../../../protocol/messages/message.ts';
import type { CommandOf } from '../../../../protocol/schemas/commands.ts';
import type { ForwardScope, LogForwardRecord } from '../../../../protocol/schemas/inspection/log-forward.ts';
import { logForwardLimits } from '../../../../protocol/schemas/inspection/log-forward.ts';
import {
  type CatalogView,
  type DecideContext,
  refuse,
  timestamp,
  type Verdict,
} from '../../../foundation/catalog/core/verdict.ts';
import { logForwardRecords } from '../records.ts';

/** Returns the context to which a log forward's encrypted header value is bound. Changing it makes stored values unreadable. */
export const forwardPurpose = (name: string): string => `log forward ${name}`;

/** Creates or updates a log forward. An omitted field keeps its value, and null removes it. */
export function putLogForward(
  command: CommandOf<'log-forward.put'>,
  view: CatalogView,
  context: DecideContext,
): Verdict {
  const key = logForwardRecords.key(command.forward);
  const before = view.get(key);
  if (before === undefined && view.list(logForwardRecords.prefix()).length >= logForwardLimits.forwards) {
    return refuse('conflict', msg('logs.too-many-forwards', { max: logForwardLimits.forwards }));
  }
  const url = command.url ?? before?.url;
  if (url === undefined) return invalid('/url', msg('logs.field-required'), msg('logs.url-required'));
  if (URL.parse(url)?.hostname === '' || URL.parse(url) === null)
    return invalid('/url', msg('logs.field-no-host'), msg('logs.url-invalid', { url }));
  const scope = command.scope ?? before?.scope ?? {};
  if (scope.app !== undefined && scope.stack === undefined) {
    return invalid('/scope/stack', msg('logs.field-required'), msg('logs.scope-needs-stack'));
  }
  const headerName = next(command.headerName, before?.headerName);
  const sealedHeader = next(command.sealedHeader, before?.sealedHeader);
  if ((headerName === undefined) !== (sealedHeader === undefined)) {
    const pointer = headerName === undefined ? '/headerName' : '/headerValue';
    return invalid(pointer, msg('logs.field-required'), msg('logs.header-incomplete'));
  }
  if (headerName !== undefined && !url.startsWith('http')) {
    return invalid('/headerName', msg('logs.field-http-only'), msg('logs.header-with-syslog'));
  }
  const caPem = next(command.caPem, before?.caPem);
  const forward: LogForwardRecord = {
    name: command.forward,
    url,
    scope,
    ...(headerName === undefined ? {} : { headerName }),
    ...(sealedHeader === undefined ? {} : { sealedHeader }),
    ...(caPem === undefined ? {} : { caPem }),
    verify: command.verify ?? before?.verify ?? true,
    updatedAt: timestamp(context),
    updatedBy: context.actor.id,
  };
  const { sealedHeader: _hidden, ...publicFields } = forward;
  return { ok: true, writes: [{ key, value: forward }], body: publicFields, primaryKey: key };
}

/** Deletes a log forward. Each host then discards the lines that it has not sent yet. */
export function deleteLogForward(command: CommandOf<'log-forward.delete'>, view: CatalogView): Verdict {
  const key = logForwardRecords.key(command.forward);
  const forward = view.get(key);
  if (forward === undefined) return refuse('not-found', msg('logs.forward-not-found', { name: command.forward }));
  const { sealedHeader: _hidden, ...publicFields } = forward;
  return { ok: true, writes: [{ key, value: undefined }], body: publicFields, primaryKey: key };
}

const next = <T>(change: T | null | undefined, before: T | undefined): T | undefined =>
  change === undefined ? before : (change ?? undefined);

const invalid = (pointer: string, detail: Message, message: Message): Verdict =>
  refuse('invalid-request', message, [{ pointer, detail }]);

/** Checks whether a log forward covers an app. */
export const isInScope = (scope: ForwardScope, { stack, app }: Required<ForwardScope>): boolean =>
  (scope.stack ?? stack) === stack && (scope.app ?? app) === app;
