import type { FieldError } from '../../../../protocol/errors.ts';
import { msg } from '../../../../protocol/messages/message.ts';
import type { Message } from '../../../../protocol/messages/template.ts';
import type { AnyValues, Field } from '../../../../protocol/resources/fields.ts';
import { unmetCondition } from '../../../../protocol/resources/fields.ts';
import type { ResourceKind } from '../../../../protocol/resources/resource.ts';
import { canonicalJson } from '../../lib/core/canonical-json.ts';

const withoutNulls = (values: AnyValues): AnyValues =>
  Object.fromEntries(Object.entries(values).filter(([, value]) => value !== null && value !== undefined));

export const isSameValue = (a: unknown, b: unknown): boolean => canonicalJson(a ?? null) === canonicalJson(b ?? null);

/** Some kinds store a URL without the slash at its end, which does not make it another receiver. */
const receiverOf = (value: unknown): unknown => (typeof value === 'string' ? value.replace(/\/+$/, '') : value);

/** Describes the field on which a condition depends. Only a choice is quoted, because other values can be secret. */
const causeOf = ({ when = {} }: Field, name: string, values: AnyValues): Message =>
  Array.isArray(when[name])
    ? msg('resources.cause-value', { field: name, name: String(values[name]) })
    : msg('resources.cause-field', { field: name });

/**
 * Applies a change to the values of an item, and fills in inferred values and defaults. Secrets are in clear text.
 *
 * @param before empty for a new item
 * @param change an omitted field keeps its value, and null removes it
 * @returns the values, which are only valid if there are no errors
 */
export function resolveValues(
  { fields, infer }: Pick<ResourceKind, 'fields' | 'infer'>,
  before: AnyValues,
  change: AnyValues,
): { readonly values: AnyValues; readonly errors: readonly FieldError[] } {
  const given = withoutNulls(change);
  const merged = withoutNulls({ ...before, ...change });
  const wanted = { ...infer?.(merged), ...merged, ...infer?.(given), ...given };
  const values: Record<string, unknown> = {};
  const errors: FieldError[] = [];
  for (const [name, field] of Object.entries(fields)) {
    const fail = (detail: Message) => errors.push({ pointer: `/${name}`, detail });
    const unmet = unmetCondition(field, values);
    const value = unmet === undefined ? (wanted[name] ?? field.default) : undefined;
    const [condition] = Object.keys(field.when ?? {});
    if (value !== undefined) values[name] = value;
    else if (unmet !== undefined && name in given)
      fail(
        values[unmet] === undefined
          ? msg('resources.field-needs', { field: unmet })
          : msg('resources.field-unused', { cause: causeOf(field, unmet, values) }),
      );
    else if (unmet === undefined && field.isRequired)
      fail(
        condition === undefined
          ? msg('resources.field-required')
          : msg('resources.field-required-for', { cause: causeOf(field, condition, values) }),
      );
  }
  // Otherwise a user could read a stored secret, by sending it to a server of their own.
  for (const [name, { sentTo = [] }] of Object.entries(fields)) {
    const moved = sentTo.find((other) => !isSameValue(receiverOf(before[other]), receiverOf(values[other])));
    if (moved !== undefined && name in values && !(name in given))
      errors.push({ pointer: `/${name}`, detail: msg('resources.field-again', { field: moved }) });
  }
  return { values, errors };
}
