import { type ErrorCode, errors, ShoalError } from '../../../../protocol/errors.ts';
import { formatMessage } from '../../../../protocol/messages/message.ts';

/**
 * The error codes of the OCI distribution spec 1.1 ("Error Codes"). `UNKNOWN` and `PAGINATION_NUMBER_INVALID` come from
 * the Docker registry, on which the spec is based.
 */
export type OciCode =
  | 'BLOB_UNKNOWN'
  | 'BLOB_UPLOAD_INVALID'
  | 'BLOB_UPLOAD_UNKNOWN'
  | 'DIGEST_INVALID'
  | 'MANIFEST_BLOB_UNKNOWN'
  | 'MANIFEST_INVALID'
  | 'MANIFEST_UNKNOWN'
  | 'NAME_INVALID'
  | 'NAME_UNKNOWN'
  | 'SIZE_INVALID'
  | 'UNAUTHORIZED'
  | 'DENIED'
  | 'UNSUPPORTED'
  | 'TOOMANYREQUESTS'
  | 'PAGINATION_NUMBER_INVALID'
  | 'UNKNOWN';

const REASON_LENGTH_MAX = 256;

/** An error response of the registry API. */
export class RegistryError extends Error {
  readonly status: number;
  readonly code: OciCode;
  readonly detail: unknown;
  readonly headers: Readonly<Record<string, string>>;

  constructor(
    status: number,
    code: OciCode,
    message: string,
    { headers = {}, detail }: { headers?: Readonly<Record<string, string>>; detail?: unknown } = {},
  ) {
    super(message);
    this.name = 'RegistryError';
    this.status = status;
    this.code = code;
    this.detail = detail;
    this.headers = headers;
  }

  /**
   * The reason phrase for the status line (RFC 9112, section 4). It is all that Docker prints for a 5xx, and all that
   * containerd prints for a HEAD request. It is undefined for 401 and 404, because clients match the standard phrases.
   */
  get reason(): string | undefined {
    if (this.status === 401 || this.status === 404) return undefined;
    return this.message.replaceAll(/[^\x21-\x7e]+/g, ' ').slice(0, REASON_LENGTH_MAX);
  }

  /** The JSON body in the format of the spec. Docker shows the message of a 4xx only if it can parse this. */
  get body(): string {
    return JSON.stringify({ errors: [{ code: this.code, message: this.message, detail: this.detail }] });
  }
}

export const notAllowed = (allow: string): RegistryError =>
  new RegistryError(405, 'UNSUPPORTED', `Method not allowed. Use ${allow}.`, { headers: { Allow: allow } });

/** Mappings that apply to every route. Temporary errors are 503, because Docker does not retry after a 429. */
const everywhere: Partial<Record<ErrorCode, readonly [status: number, code: OciCode]>> = {
  forbidden: [403, 'DENIED'],
  'quota-exceeded': [403, 'DENIED'],
  'catalog-full': [403, 'DENIED'],
  // A 401 would make Docker ask for a login to this registry, but it is the upstream that needs credentials.
  'upstream-denied': [403, 'DENIED'],
  // Permanent errors use UNSUPPORTED: it stops Docker's retries, and Docker prints its message unchanged.
  'image-not-found': [422, 'UNSUPPORTED'],
  'not-stored': [409, 'UNSUPPORTED'],
  'upstream-unavailable': [503, 'UNKNOWN'],
  'not-ready': [503, 'UNKNOWN'],
  'not-replicated': [503, 'UNKNOWN'],
  'rate-limited': [503, 'UNKNOWN'],
  'in-progress': [503, 'UNKNOWN'],
  timeout: [503, 'UNKNOWN'],
  cancelled: [503, 'UNKNOWN'],
  'blob-unknown': [404, 'MANIFEST_BLOB_UNKNOWN'],
  'too-large': [413, 'SIZE_INVALID'],
};

interface RouteCodes {
  readonly notFound: OciCode;
  readonly invalid: OciCode;
}

const nameCodes: RouteCodes = { notFound: 'NAME_UNKNOWN', invalid: 'NAME_INVALID' };
const uploadCodes: RouteCodes = { notFound: 'BLOB_UPLOAD_UNKNOWN', invalid: 'DIGEST_INVALID' };
const byRoute = {
  ping: nameCodes,
  token: nameCodes,
  catalog: nameCodes,
  tags: nameCodes,
  referrers: nameCodes,
  manifest: { notFound: 'MANIFEST_UNKNOWN', invalid: 'MANIFEST_INVALID' },
  blob: { notFound: 'BLOB_UNKNOWN', invalid: 'DIGEST_INVALID' },
  uploads: uploadCodes,
  upload: uploadCodes,
} satisfies Record<string, RouteCodes>;

/** Docker suggests `docker login`, which does not help, because the mesh contacts the upstream registry. */
const LOGIN_ADVICE = 'If the registry requires a login, add one with: shoal image upstream set';

/** Converts a thrown value to an error response. Returns undefined for an unexpected error. */
export function asRegistryError(thrown: unknown, routeKind: keyof typeof byRoute): RegistryError | undefined {
  if (thrown instanceof RegistryError) return thrown;
  if (!(thrown instanceof ShoalError) || thrown.code === 'internal') return undefined;
  const [status, code] = everywhere[thrown.code] ?? forRoute(thrown.code, byRoute[routeKind]);
  const message = thrown.code === 'upstream-denied' ? `${thrown.message} ${LOGIN_ADVICE}` : thrown.message;
  const detail = thrown.fieldErrors.map((error) => ({ pointer: error.pointer, detail: formatMessage(error.detail) }));
  return new RegistryError(status, code, message, detail.length > 0 ? { detail } : {});
}

function forRoute(code: ErrorCode, codes: RouteCodes): readonly [number, OciCode] {
  if (code === 'not-found') return [404, codes.notFound];
  if (code === 'invalid-request') return [400, codes.invalid];
  return [errors[code].status, 'UNKNOWN'];
}
