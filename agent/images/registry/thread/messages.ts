import { type ErrorCode, type FieldError, isErrorCode, ShoalError } from '../../../../protocol/errors.ts';
import { type Message, verbatim } from '../../../../protocol/messages/message.ts';

/** A serialised error. Structured cloning would keep only its message. */
export interface SentError {
  readonly code: ErrorCode;
  readonly message: Message;
  readonly fieldErrors: readonly FieldError[];
}

/** A message from the caller to the serving thread. */
export type Request =
  | {
      readonly type: 'call';
      readonly id: number;
      readonly method: string;
      /** Signals and callbacks are left out, and errors are serialised. The fields below give their positions. */
      readonly args: readonly unknown[];
      readonly signalAt: number | undefined;
      readonly callbacksAt: readonly number[];
      readonly errorsAt: readonly number[];
      /** The signal stays active after the call returns. */
      readonly isLasting: boolean;
    }
  | { readonly type: 'cancel'; readonly id: number; readonly reason: SentError };

/** A message back to the caller. Replies arrive in order, so a call's callbacks run before its result. */
export type Reply =
  | { readonly type: 'value'; readonly id: number; readonly value: unknown }
  | { readonly type: 'error'; readonly id: number; readonly error: SentError }
  | { readonly type: 'event'; readonly id: number; readonly at: number; readonly args: readonly unknown[] };

export const isShoalError = (error: unknown): error is ShoalError =>
  error instanceof ShoalError && isErrorCode(error.code);

export const pack = ({ code, codedMessage, fieldErrors }: ShoalError): SentError => ({
  code,
  message: codedMessage,
  fieldErrors,
});

export const unpack = ({ code, message, fieldErrors }: SentError): ShoalError =>
  new ShoalError(code, message, { fieldErrors });

/** Serialises an error argument or an abort reason. Anything other than a ShoalError gets the given code. */
export const packAs = (code: ErrorCode, error: unknown): SentError =>
  isShoalError(error)
    ? pack(error)
    : { code, message: verbatim(error instanceof Error ? error.message : code), fieldErrors: [] };
