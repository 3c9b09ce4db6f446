/** The hours that `GET /v1/traffic` returns, including the current one. */
export const RECENT_HOURS = 24;
/** The most apps in one request to `GET /v1/traffic`. */
export const RECENT_APPS_MAX = 64;
