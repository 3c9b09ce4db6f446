import { fromDetail, toDetail } from '../../../../protocol/messages/message.ts';
import { isMessage } from '../../../../protocol/messages/template.ts';
import {
  copyNameIn,
  hasInternalName,
  isCopyName,
  RELEASE_COMMAND_SUFFIX,
  withoutInternalNames,
  withoutInternals,
} from '../../../../protocol/stacks/internal-names.ts';
import { messageFields } from '../../../foundation/access/core/hide-config.ts';
import type { CatalogView } from '../../../foundation/catalog/core/verdict.ts';
import { readApp } from '../../../workloads/apps/core/apps.ts';
import { forkOf, readStack } from '../../../workloads/apps/core/stacks.ts';
import { deployRefOf, isFromSource } from '../../../workloads/apps/core/version-names.ts';
import { inventoryOf } from './inventory.ts';
import { releaseCommandJobsOf } from './release-command-jobs.ts';

// What the API does to every response, so that the internals of stacks stay inside.
//
// - Lists leave out what belongs to the job of a release command, or to the temporary stack of a drill or a table restore.
// - The catalog says what is internal, so a user cannot hide something by its name. Only the operations, events and problems of
//   what no longer exists are recognized by name.
// - Messages do not have those names.
// - Apps, containers and runs say which deploy of their stack they run.

type Fields = Readonly<Record<string, unknown>>;

const isObject = (value: unknown): value is Fields => typeof value === 'object' && value !== null;
const textOf = (value: unknown): string | undefined => (typeof value === 'string' ? value : undefined);

/** The lists whose entries are names of apps or stacks, such as `shop/web`. */
const NAME_LISTS: ReadonlySet<string> = new Set(['apps', 'stacks', 'usedBy', 'members']);
/** The fields whose keys and values users choose. */
const USER_FIELDS: ReadonlySet<string> = new Set(['spec', 'env', 'labels', 'params']);

interface Subject {
  readonly stack?: string | undefined;
  readonly app?: string | undefined;
}

function isMarked(view: CatalogView, { stack = '', app = '' }: Subject): boolean {
  if (isCopyName(stack) && forkOf(view, stack)?.drill !== undefined) return true;
  if (!app.endsWith(RELEASE_COMMAND_SUFFIX) || stack === '') return false;
  return releaseCommandJobsOf(view, stack, inventoryOf(view, stack)).includes(app);
}

/** Checks whether a stack or an app is internal, or was before it was removed. */
function isInternal(view: CatalogView, subject: Subject): boolean {
  const { stack, app = '' } = subject;
  if (stack === undefined) return false;
  if (isCopyName(stack) && readStack(view, stack) === undefined) return true;
  if (app.endsWith(RELEASE_COMMAND_SUFFIX) && readApp(view, stack, app) === undefined) return true;
  return isMarked(view, subject);
}

/** Checks whether an event is about something internal. Only the message names the temporary stack of a network or of a new fork. */
export function isInternalEvent(
  view: CatalogView,
  { kind, stack, app, message }: Subject & { readonly kind: string; readonly message: unknown },
): boolean {
  const named = /^(network\.|stack\.fork)/.test(kind) ? copyNameIn(JSON.stringify(message)) : undefined;
  return isInternal(view, { stack, app }) || isInternal(view, { stack: named });
}

/** Returns the stack and the app that an entry of a list is, or belongs to. */
function subjectOf(item: Fields): Subject {
  const name = textOf(item.name);
  const stack = textOf(item.stack);
  // A stack, or a network that is named after it.
  if (stack === undefined) return { stack: name && copyNameIn(name) };
  const app = 'deployments' in item ? name : (item.app ?? (isObject(item.image) && item.image.app));
  return { stack, app: textOf(app) };
}

function isHidden(view: CatalogView, item: unknown, key: string, stack: string | undefined): boolean {
  if (typeof item === 'string') {
    if (!NAME_LISTS.has(key) || !hasInternalName(item)) return false;
    const [first, app] = item.split('/');
    return isMarked(view, { stack: first, app }) || isMarked(view, { stack, app: first });
  }
  // A running child shows the progress of its parent, and an auction explains why a release command found no host.
  if (!isObject(item) || key === 'children') return false;
  if (key === 'apps' && item.change === 'remove') return isInternal(view, { stack, app: textOf(item.name) });
  const subject = subjectOf(item);
  if ('auctioneer' in item) return isInternal(view, { stack: subject.stack });
  // The certificate of a route is named like `web-shop-drill-1a2b3c4d.example.com`.
  if (item.source === 'mesh-ca') return isCopyName(textOf(item.name)?.split('.')[0] ?? '');
  const isHistory =
    key === 'moves' || ('kind' in item && ('stack' in item || item.kind === 'stack' || item.kind === 'network'));
  return isHistory ? isInternal(view, subject) : isMarked(view, subject);
}

function messagesOf(object: Fields): Fields {
  const entries = messageFields.flatMap(([textField, codedField]) => {
    const detail = textOf(object[textField]);
    if (detail === undefined || !hasInternalName(detail)) return [];
    const coded = object[codedField];
    const shown = toDetail(withoutInternals(fromDetail({ detail, codedDetail: isMessage(coded) ? coded : undefined })));
    return [
      [textField, shown.detail],
      [codedField, shown.codedDetail],
    ];
  });
  return Object.fromEntries(entries);
}

/** Replaces the internal names in the fields of what is shown all the same. */
function namesOf(object: Fields, key: string): Fields {
  const { app, name, stack, copy } = object;
  if ('auctioneer' in object && typeof app === 'string') return { app: app.replace(RELEASE_COMMAND_SUFFIX, '') };
  if (key === 'subject' && typeof name === 'string') return { name: withoutInternalNames(name) };
  if (key === 'children' && isCopyName(textOf(stack) ?? '')) return { stack: undefined };
  return key === 'input' && isCopyName(textOf(copy) ?? '') ? { copy: undefined } : {};
}

/** Checks whether a user has given a stack or one of its apps a name that looks internal. Its messages then stay as they are. */
const isLookalike = (view: CatalogView, subject: Subject): boolean =>
  hasInternalName(`${subject.stack} ${subject.app}`) && !isInternal(view, subject);

function hide(view: CatalogView, value: unknown, key: string, outerStack?: string): unknown {
  if (Array.isArray(value))
    return value
      .filter((item) => !isHidden(view, item, key, outerStack))
      .map((item) => hide(view, item, key, outerStack));
  if (!isObject(value) || USER_FIELDS.has(key)) return value;
  const subject = subjectOf(value);
  if ('stack' in value && isLookalike(view, subject)) return value;
  const stack = textOf(value.stack) ?? outerStack;
  const parts = Object.entries(value).map(([name, part]) => [name, hide(view, part, name, stack)]);
  return { ...Object.fromEntries(parts), ...messagesOf(value), ...namesOf(value, key) };
}

/** Returns a response without internal stacks and jobs. */
export const hideInternals = (view: CatalogView, body: unknown): unknown =>
  hasInternalName(JSON.stringify(body) ?? '') ? hide(view, body, '') : body;

/** Adds the deploy to an app, a container or a run, or to each one in a list. */
export function withDeployRefs(view: CatalogView, body: unknown): unknown {
  if (!isObject(body)) return body;
  if (Array.isArray(body.items)) return { ...body, items: body.items.map((item) => withDeployRefs(view, item)) };
  const { stack, deployments, app } = body;
  // An auction is named after its operation, which has the deploy.
  if ('auctioneer' in body && isFromSource(view, { stack: String(stack), name: String(app) }))
    return { ...body, version: undefined };
  const isApp = Array.isArray(deployments) && 'health' in body;
  if (typeof stack !== 'string' || !(isApp || 'hostStatus' in body || 'attempts' in body)) return body;
  const name = textOf(isApp ? body.name : app);
  const version: unknown = isApp ? deployments[0]?.version : body.version;
  const deploy = name !== undefined && typeof version === 'number' && deployRefOf(view, { stack, name }, version);
  return deploy ? { ...body, deploy } : body;
}
