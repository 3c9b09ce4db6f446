import { msg } from '../../protocol/messages/message.ts';
import type { Message } from '../../protocol/messages/template.ts';
import { isAddressRange } from '../../protocol/traffic/address-range.ts';

/** Why a control's value is invalid: a message of the API, or the name of a message in `text/route-text.ts`. */
export type Fault =
  | Message
  | 'required'
  | 'repeated'
  | 'headerName'
  | 'headerValue'
  | 'userName'
  | 'noRule'
  | 'pathTaken'
  | 'selector'
  | 'status';

/** The value of a form, which may be sent only if there are no faults. Faults are listed by the name of their control. */
export interface ReadForm<T> {
  readonly value: T;
  readonly faults: ReadonlyMap<string, Fault>;
}

export const PORT_MAX = 65_535;

/** Splits a list at white space and commas. */
export const words = (text: string): string[] => text.split(/[\s,]+/).filter((word) => word !== '');

/** Parses the controls of a form, and collects the first fault of each. */
export class FieldReader {
  readonly faults = new Map<string, Fault>();

  refuse(control: string, fault: Fault): void {
    if (!this.faults.has(control)) this.faults.set(control, fault);
  }

  required(control: string, text: string): string {
    if (text.trim() === '') this.refuse(control, 'required');
    return text.trim();
  }

  integer(control: string, typed: string, max: number, min = 1): number {
    const text = this.required(control, typed);
    if (!/^\d+$/.test(text) || Number(text) < min || Number(text) > max)
      this.refuse(control, msg('ingress.setting-integer', { text, min, max }));
    return Number(text);
  }

  /** Reads a list of addresses and CIDR ranges, which may be empty. */
  ranges(control: string, typed: string): string[] {
    const text = words(typed).find((range) => !isAddressRange(range));
    if (text !== undefined) this.refuse(control, msg('policies.range-invalid', { text }));
    return words(typed);
  }
}
