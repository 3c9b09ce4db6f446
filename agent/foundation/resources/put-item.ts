import type { FastifyReply } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import { actionOf } from '../../../protocol/foundation/actions.ts';
import type { AnyValues } from '../../../protocol/resources/fields.ts';
import type { ResourceId, ResourceKind, ResourceTypes } from '../../../protocol/resources/resource.ts';
import type { Command } from '../../../protocol/schemas/commands.ts';
import { actorOf, run } from '../http/command.ts';
import { invalidInput } from '../http/validation-error.ts';
import { pause } from '../lib/pause.ts';
import type { ResourcesPlatform } from './api.ts';
import { findRecord } from './core/items.ts';
import { isSameValue, resolveValues } from './core/resolve-values.ts';
import { recordOf } from './core/resource-commands.ts';
import { decryptSecrets, encryptSecret } from './secrets.ts';
import type { HookContext, Hooks } from './serve-resource.ts';

/** How often a change is applied to a newer version of its item, and how long this member waits for that version. */
const ATTEMPTS_MAX = 5;
const RETRY_PAUSE_MS = 200;

type Context = HookContext<ResourcesPlatform>;
type AnyRecord = ResourceTypes['record'];

/** A kind with its hooks, as the routes see it. */
export interface Handled {
  readonly kind: ResourceKind;
  readonly hooks: Hooks<ResourceTypes, ResourcesPlatform>;
}

/** Applies a change to some values. @throws ShoalError invalid-request */
export function checkValues(...args: Parameters<typeof resolveValues>): AnyValues {
  const { values, errors } = resolveValues(...args);
  if (errors.length > 0) throw invalidInput('body', errors);
  return values;
}

const pick = (values: AnyValues, names: readonly string[]): AnyValues =>
  Object.fromEntries(names.flatMap((name) => (values[name] === undefined ? [] : [[name, values[name]]])));

/** Builds the command that stores the whole item, and finds the fields that it changes. */
async function commandOf({ kind, hooks }: Handled, id: ResourceId, isDryRun: boolean, context: Context) {
  const { view, cipher } = context.platform.resources;
  const names = Object.keys(kind.fields);
  const before = findRecord(view, kind, id);
  const stored = before === undefined ? {} : { ...pick(before, names), ...decryptSecrets(cipher, kind, before) };
  const wanted = checkValues(kind, stored, Object(context.request.body));
  const values = (await hooks.prepare?.(wanted, { ...context, id, before, isDryRun })) ?? wanted;
  const changed = names.filter((name) => !isSameValue(stored[name], values[name]));
  const secrets = names.filter((name) => kind.fields[name]?.isSecret);
  const encrypted = Object.entries(pick(values, secrets)).map(([name, value]) => [
    name,
    changed.includes(name) ? encryptSecret(cipher, kind, id, name, value) : before?.encrypted?.[name],
  ]);
  const command = {
    kind: actionOf(kind, 'put'),
    ...id,
    ...pick(values, [...names.filter((name) => !secrets.includes(name)), ...Object.keys(kind.derived ?? {})]),
    ...(encrypted.length > 0 && { encrypted: Object.fromEntries(encrypted) }),
    basedOn: before?.updatedAt ?? '',
  };
  // What another server supplies can change although no field does. A dry run has only placeholders for it.
  const shown = isDryRun ? [] : Object.keys(kind.derived ?? {}).filter((name) => kind.computed?.[name]);
  const refreshed = shown.filter((name) => !isSameValue(before?.[name], values[name]));
  return { command, before, changed: [...changed, ...refreshed] };
}

/** Applies the body of a request to an item. A concurrent change of other fields is kept. @throws ShoalError */
export async function putItem(
  handled: Handled,
  id: ResourceId,
  isDryRun: boolean,
  context: Context,
  reply: FastifyReply,
): Promise<{ readonly record: AnyRecord; readonly isNew: boolean; readonly changed: readonly string[] }> {
  const { platform, request, signal } = context;
  const { view, clock, dryRun } = platform.resources;
  const actor = actorOf(request);
  for (let attempt = 1; ; attempt++) {
    const { command, before, changed } = await commandOf(handled, id, isDryRun, context);
    const asked = recordOf(command, before, view, { nowMs: clock.nowMs(), actor });
    try {
      if (isDryRun) dryRun(command as Command, actor);
      else await run(platform, request, reply, command as Command);
    } catch (error) {
      const isStale = error instanceof ShoalError && error.codedMessage.code === 'resources.changed-meanwhile';
      if (!isStale || attempt === ATTEMPTS_MAX) throw error;
      await pause(clock, RETRY_PAUSE_MS, signal);
      continue;
    }
    const record = isDryRun ? asked : (findRecord(view, handled.kind, id) ?? asked);
    if (!isDryRun) await handled.hooks.afterPut?.(record, context);
    return { record, isNew: before === undefined, changed };
  }
}
