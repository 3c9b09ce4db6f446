import type { CanaryMatch } from '../../network/core/network-state.ts';

/** Everything that one host's proxy serves. It is JSON, and all lists are sorted, so equal states have equal text. */
export interface ProxyState {
  /** Whether to listen on ports 80 and 443. A change of this, or of the routes' own listeners, reloads nginx. Nothing else does. */
  readonly servesNames: boolean;
  readonly routes: readonly ProxyRoute[];
  /** The certificate for a name is the first that lists it, or else the first whose wildcard matches it. */
  readonly certificates: readonly ProxyCertificate[];
  /** The thumbprint of the mesh's ACME account. With it, every host can respond to any HTTP-01 challenge. */
  readonly acmeThumbprint?: string;
}

export interface ProxyRoute {
  readonly id: string;
  /** The name that it serves on ports 80 and 443, in lowercase. `*.example.com` matches one label, and an exact name wins over it. */
  readonly host?: string;
  /** Matches whole path segments. The longest prefix wins. `/` matches everything. */
  readonly pathPrefix: string;
  /** Removes the prefix from the path that the backend sees. */
  readonly stripsPrefix: boolean;
  /** It also serves the requests on ports 80 and 443 that match no route's name. */
  readonly isDefault: boolean;
  /** Redirects HTTP requests for `host` to HTTPS. */
  readonly redirectsToHttps: boolean;
  /** A plain HTTP port of its own. An internal route has the gateway as `address`; the others listen on all addresses. */
  readonly listen?: { readonly address?: string; readonly port: number };
  readonly backend: ProxyBackend;
  /** Serves the request when `backend` has no endpoints or all their breakers are open. Default: 503. */
  readonly fallback?: { readonly backend: ProxyBackend } | { readonly response: FixedResponse };
  /** 0 means no limit. */
  readonly maxBodyBytes: number;
  readonly connectTimeoutMs: number;
  /** How long the backend may be silent, in either direction. */
  readonly timeoutMs: number;
  /**
   * If set, a cookie keeps each client on one endpoint. The cookie is a hash of the endpoint's address with this key, which must be
   * the same on all hosts and which clients must not be able to guess.
   */
  readonly stickyKey?: string;
  /** An endpoint's breaker opens after `failures` consecutive connection errors, timeouts or 5xx responses. 0 disables it. */
  readonly breaker: { readonly failures: number; readonly openMs: number };
}

export interface ProxyBackend {
  readonly port: number;
  /** An endpoint with weight 0 gets only the requests that `canaryMatch` selects. */
  readonly endpoints: readonly { readonly address: string; readonly weight: number; readonly isCanary: boolean }[];
  readonly canaryMatch?: CanaryMatch;
}

interface FixedResponse {
  readonly status: number;
  readonly contentType: string;
  readonly body: string;
}

export interface ProxyCertificate {
  readonly names: readonly string[];
  /** The certificate followed by its chain, and its private key, in PEM. */
  readonly certPem: string;
  readonly keyPem: string;
}

export type BreakerState = 'closed' | 'open' | 'half-open';

/** The upper limits of the latency histogram's buckets. One more bucket counts the slower requests. */
export const LATENCY_BUCKETS_MS = [5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 5_000, 10_000] as const;

/** The counters of one host's proxy. They only grow, until `bootId` changes. */
export interface ProxyStats {
  readonly bootId: string;
  readonly routes: readonly {
    readonly id: string;
    readonly requests: number;
    /** Responses with a 5xx status. */
    readonly errors: number;
    readonly fallbacks: number;
    readonly latencySumMs: number;
    /** Requests per bucket of `LATENCY_BUCKETS_MS`, not cumulative. */
    readonly latencyBuckets: readonly number[];
  }[];
  /** The breakers that are not closed. */
  readonly breakers: readonly { readonly routeId: string; readonly address: string; readonly state: BreakerState }[];
  /** The last 256 state changes of breakers, oldest first. `sequence` counts from 1. */
  readonly transitions: readonly {
    readonly sequence: number;
    readonly routeId: string;
    readonly address: string;
    readonly state: BreakerState;
  }[];
}
