/** The parts of an HTTP response's status line and headers that the piece client needs. */
export interface ResponseHead {
  readonly status: number;
  /** The Content-Length, or undefined if it is missing. Members always send it. */
  readonly bodyBytes: number | undefined;
}

const STATUS = /^HTTP\/1\.1 ([2-5]\d\d)(?: |\r\n)/;
const LENGTH = /\r\ncontent-length: *(\d{1,10}) *\r\n/i;

/** Parses the status line and the headers, each ending in CRLF. Returns undefined if the text is not an HTTP response. */
export function parseResponseHead(text: string): ResponseHead | undefined {
  const [, status] = STATUS.exec(text) ?? [];
  if (status === undefined) return undefined;
  const [, length] = LENGTH.exec(text) ?? [];
  return { status: Number(status), bodyBytes: length === undefined ? undefined : Number(length) };
}
