import type { FastifyRequest } from 'fastify';
import { ShoalError } from '../../../protocol/errors.ts';
import type { Message } from '../../../protocol/messages/template.ts';
import type { ResourceId, ResourceKind, ResourceTypes } from '../../../protocol/resources/resource.ts';
import type { CommandDefinition } from '../catalog/core/command.ts';
import type { AnyRecordKind } from '../catalog/core/record-kind.ts';
import { resourceRecords } from '../catalog/core/resource-records.ts';
import type { Topic } from '../catalog/core/topics.ts';
import type { ResourceRules } from './core/resource-commands.ts';
import { resourceCommands } from './core/resource-commands.ts';
/** What a hook knows about the request. `P` is the part of the platform that the module needs. */
export interface HookContext<P> {
  readonly platform: P;
  readonly request: FastifyRequest;
  /** Aborted when the client leaves, or after two minutes. */
  readonly signal: AbortSignal;
}

export interface PrepareContext<P, R> extends HookContext<P> {
  readonly id: ResourceId;
  readonly before: R | undefined;
  /** A dry run must not contact another server or change anything. Return any valid value for what only they can tell. */
  readonly isDryRun: boolean;
}

type Awaitable<T> = T | Promise<T>;

/** What is special about a kind. A hook refuses a request by throwing a ShoalError. */
export interface Hooks<T extends ResourceTypes, P> extends ResourceRules<T['record']> {
  /** Topics to announce when an item changes, besides `hosts`. */
  readonly topics?: readonly Topic[];
  /** Checks the values that an item will have, on the member that took the request. Returns the values to store, and those derived. */
  prepare?(values: T['values'], context: PrepareContext<P, T['record']>): Awaitable<T['values'] & T['derived']>;
  /** Runs after an item is stored and before the response, for example to wait until it has taken effect. */
  afterPut?(record: T['record'], context: HookContext<P>): Awaitable<void>;
  beforeDelete?(
    record: T['record'],
    options: Readonly<Record<string, boolean>>,
    context: HookContext<P>,
  ): Awaitable<void>;
  /** Adds the status to items that the sender may read. It may also hide fields. */
  present?(items: readonly T['summary'][], context: HookContext<P>): Awaitable<readonly T['item'][]>;
  readonly actions?: {
    readonly [A in keyof T['actions']]: (
      record: T['record'],
      values: T['actions'][A],
      context: HookContext<P>,
    ) => Awaitable<void>;
  };
}

/** A kind of resource with everything that its module contributes. */
export interface Served<P> {
  readonly kind: ResourceKind;
  readonly records: AnyRecordKind;
  readonly commands: readonly CommandDefinition[];
  readonly hooks: Hooks<ResourceTypes, unknown>;
  /** It is never set, and only makes the compiler check that the platform has what the hooks need. */
  readonly needs?: (platform: P) => void;
}

/** Serves a kind of resource. List the result in the `resources` of its module. To type the platform, annotate `hooks`. */
export function serveResource<T extends ResourceTypes, P = unknown>(
  kind: ResourceKind<T>,
  hooks: Hooks<NoInfer<T>, P> = {},
): Served<P> {
  // The routes pass the hooks only items of this kind.
  const untyped = hooks as unknown as Hooks<ResourceTypes, unknown>;
  const missing = Object.keys(kind.actions ?? {}).find((action) => untyped.actions?.[action] === undefined);
  if (missing !== undefined) throw new Error(`${kind.name} does not implement its action ${missing}`);
  return {
    kind,
    records: resourceRecords(kind, hooks.topics),
    commands: resourceCommands(kind, untyped),
    hooks: untyped,
  };
}

/** The hooks of a kind, given the part of the platform that they use. */
export type HooksOf<K extends ResourceKind, P = unknown> = Hooks<NonNullable<K['types']>, P>;

/** Returns the error with which `prepare` refuses one field. */
export const invalidField = (field: string, detail: Message): ShoalError =>
  new ShoalError('invalid-request', detail, { fieldErrors: [{ pointer: `/${field}`, detail }] });
