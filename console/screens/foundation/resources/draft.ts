import { Errors } from 'typebox/value';
import type { AnyValues, Field, Fields } from '../../../../protocol/resources/fields.ts';
import { unmetCondition } from '../../../../protocol/resources/fields.ts';
import { notationOf } from '../../../../protocol/resources/notation.ts';
import type { ResourceKind } from '../../../../protocol/resources/resource.ts';
import { isSame } from '../../../format/same.ts';
/** The text in each control of a form, in the notation of its field. */
export type Draft = Readonly<Record<string, string | undefined>>;

type Declared = Pick<ResourceKind, 'fields' | 'infer'>;

const DAY_MS = 86_400_000;

/** Writes a value as the text of its control. The notation alone would show 30 days as 720 hours. */
export function writeControl(name: string, field: Field, value: unknown): string {
  const { type, write } = notationOf(name, field);
  const days = type === 'duration' ? Number(value) / DAY_MS : 0;
  return days > 0 && Number.isInteger(days) ? `${days}d` : write(value);
}

/** Writes values as the texts of their controls. */
export const draftOf = (fields: Fields, values: AnyValues): Draft =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, field]) =>
      values[name] === undefined ? [] : [[name, writeControl(name, field, values[name])]],
    ),
  );

/** Returns the value of a control, null if it is empty, or undefined if its text cannot be read. */
function readControl(name: string, field: Field, text = ''): unknown {
  if (text.trim() === '') return null;
  return notationOf(name, field).parse(field.isMultiline || field.isSecret ? text : text.trim());
}

/** Applies what the user has typed, and what follows from it. */
export function editDraft({ fields, infer }: Declared, draft: Draft, typed: Draft): Draft {
  const values = Object.entries(fields).map(([name, field]) => [name, readControl(name, field, typed[name])]);
  const inferred = infer?.(Object.fromEntries(values.filter(([, value]) => value !== null && value !== undefined)));
  return { ...draft, ...draftOf(fields, inferred ?? {}), ...typed };
}

/** Checks whether a form folds a field away: it is rare, and the item has no value of its own for it. */
export function isFolded(name: string, { isRare, default: usual }: Field, item: AnyValues): boolean {
  const isSecretSet = [item.secrets].flat().includes(name);
  const isEmpty = item[name] === undefined || isSame(item[name], []) || isSame(item[name], {});
  return isRare === true && !isSecretSet && (isEmpty || isSame(item[name], usual ?? false));
}

/** What a form shows and sends. */
export interface FormState {
  /** The fields that apply, in order. */
  readonly shown: readonly string[];
  /** The fields that differ from the stored item. Other fields keep any concurrent change. */
  readonly change: AnyValues;
  /** The fields with an invalid text, each with the error of its schema if it has been read. */
  readonly invalid: ReadonlyMap<string, ReturnType<typeof Errors>[number] | undefined>;
  readonly isComplete: boolean;
}

/**
 * Reads a form.
 *
 * @param stored the values of the item that is edited
 * @param keptSecrets the stored secrets that an empty control keeps
 */
export function readDraft(kind: Declared, draft: Draft, stored: AnyValues, keptSecrets: readonly string[]): FormState {
  const values: Record<string, unknown> = {};
  const change: Record<string, unknown> = {};
  const invalid = new Map<string, ReturnType<typeof Errors>[number] | undefined>();
  const shown: string[] = [];
  let isComplete = true;
  for (const [name, field] of Object.entries(kind.fields)) {
    if (unmetCondition(field, values) !== undefined) continue;
    shown.push(name);
    const value = readControl(name, field, draft[name]);
    const [error] = value === null || value === undefined ? [] : Errors(field.schema, value);
    if (value === undefined || error !== undefined) invalid.set(name, error);
    const isKept = value === null && keptSecrets.includes(name);
    values[name] = isKept ? true : (value ?? field.default);
    isComplete &&= !field.isRequired || values[name] !== undefined;
    if (!isKept && (field.isSecret || !isSame(value, stored[name] ?? null))) change[name] = value;
  }
  // The user may have chosen another value than the one that the agent would infer.
  const given = Object.fromEntries(Object.entries(change).filter(([, value]) => value !== null));
  for (const name of Object.keys(kind.infer?.(given) ?? {})) if (shown.includes(name)) change[name] = values[name];
  return { shown, change, invalid, isComplete: isComplete && invalid.size === 0 };
}
