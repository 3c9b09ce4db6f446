import { defaultRouteOptions, type RouteOptions } from './schemas/traffic/route.ts';

/** The default body limit of 0.2.0, which stored it in every route. */
export const LEGACY_MAX_BODY_BYTES = 100 * 1024 ** 2;

/** Checks whether a route without `breakerStatuses` counts 5xx responses and timeouts, as all routes did in 0.2.0. */
export const hasLegacyBreaker = ({
  fallback,
  breakerFailures,
  breakerOpenMs,
  breakerStatuses,
}: RouteOptions): boolean =>
  breakerStatuses === undefined &&
  (fallback !== undefined ||
    breakerFailures !== defaultRouteOptions.breakerFailures ||
    breakerOpenMs !== defaultRouteOptions.breakerOpenMs);

/** Returns the options that are in effect for a stored route. They differ only for routes from 0.2.0. */
export function effectiveOptions(stored: RouteOptions): RouteOptions {
  const { isMaxBodyChosen = false, ...options } = stored;
  return {
    ...(hasLegacyBreaker(stored) ? { breakerStatuses: ['5xx'], breakerTimeouts: true } : {}),
    ...options,
    ...(options.maxBodyBytes === LEGACY_MAX_BODY_BYTES && !isMaxBodyChosen ? { maxBodyBytes: 0 } : {}),
  };
}
