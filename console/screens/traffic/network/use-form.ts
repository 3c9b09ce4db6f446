import { useEffect, useState } from 'preact/hooks';
import { toDetail } from '../../../../protocol/messages/message.ts';
import type { Problem } from '../../../../protocol/schemas/foundation/common.ts';
import { problemOf } from '../../../api/problem.ts';
import type { Fault, ReadForm } from '../../../format/field-reader.ts';
import { routeText } from '../../../text/route-text.ts';
import { detailText } from '../../../text/text.ts';
import { STAY_OPEN } from '../../../ui/dialog.tsx';

type FieldError = NonNullable<Problem['errors']>[number];

type TextKey<D> = { [K in keyof D]: D[K] extends string ? K : never }[keyof D] & string;

/** The state of a dialog's form. A control has the name of its field in the draft, such as `users` or `users/0/name`. */
export interface Form<D> {
  readonly draft: D;
  readonly errors: ReadonlyMap<string, string>;
  /** Changes fields, and clears their errors. */
  change(part: Partial<D>): void;
  /** Returns the props of a text field. */
  bind(field: TextKey<D>): { value: string; error: string | undefined; onText: (text: string) => void };
  /**
   * Sends a valid form, as the `onSubmit` of an `ActionDialog`. Faults and the API's field errors are shown at their controls.
   *
   * @param controlOf returns undefined for an error that belongs to no control. The dialog then shows the whole problem
   */
  submit<T>(
    read: ReadForm<T>,
    send: (value: T) => Promise<unknown>,
    controlOf: (error: FieldError) => string | undefined,
  ): Promise<unknown>;
}

const faultText = (fault: Fault): string =>
  typeof fault === 'string' ? routeText(`fault.${fault}`) : detailText(toDetail(fault));

/** Keeps the draft and the errors of the open dialog. */
export function useForm<D extends object>(initial: D): Form<D> {
  const [draft, setDraft] = useState(initial);
  const [errors, setErrors] = useState<ReadonlyMap<string, string>>(new Map());
  const [refusals, setRefusals] = useState(0);
  // A long dialog scrolls, so the first error may be out of sight.
  useEffect(() => {
    if (refusals === 0) return;
    const first = document.querySelector<HTMLElement>('dialog [aria-invalid="true"], dialog .problem');
    first?.focus();
    first?.scrollIntoView({ block: 'center' });
  }, [refusals]);
  const change = (part: Partial<D>): void => {
    setDraft((before) => ({ ...before, ...part }));
    setErrors((before) => new Map([...before].filter(([control]) => !(control.replace(/\/.*/, '') in part))));
  };
  const refuse = (found: readonly (readonly [string, string])[]) => {
    setErrors(new Map(found));
    setRefusals((count) => count + 1);
    return STAY_OPEN;
  };
  return {
    draft,
    errors,
    change,
    bind: (field) => ({
      value: String(draft[field]),
      error: errors.get(field),
      onText: (text) => change({ [field]: text } as Partial<D>),
    }),
    async submit({ value, faults }, send, controlOf) {
      if (faults.size > 0) return refuse([...faults].map(([control, fault]) => [control, faultText(fault)]));
      setErrors(new Map());
      try {
        return await send(value);
      } catch (thrown) {
        const { errors: all = [] } = problemOf(thrown);
        const placed = all.flatMap((error) => {
          const control = controlOf(error);
          return control === undefined ? [] : [[control, detailText(error)] as const];
        });
        if (placed.length > 0 && placed.length === all.length) return refuse(placed);
        refuse([]);
        throw thrown;
      }
    },
  };
}
