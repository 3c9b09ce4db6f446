/** What an answer begins with. */
export interface AnswerHead {
  readonly status: number;
  /** Undefined: it does not say, which members always do. */
  readonly bodyBytes: number | undefined;
}

const STATUS = /^HTTP\/1\.1 ([2-5]\d\d)(?: |\r\n)/;
const LENGTH = /\r\ncontent-length: *(\d{1,10}) *\r\n/i;

/** @param text up to and with the empty line; undefined: no answer */
export function parseAnswerHead(text: string): AnswerHead | undefined {
  const [, status] = STATUS.exec(text) ?? [];
  if (status === undefined) return undefined;
  const [, length] = LENGTH.exec(text) ?? [];
  return { status: Number(status), bodyBytes: length === undefined ? undefined : Number(length) };
}
