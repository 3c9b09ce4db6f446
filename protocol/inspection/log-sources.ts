export const DEV_LOG = '/dev/log';
/** The `source` of a line from `/dev/log`. That of a line from a file is its path. */
export const SYSLOG_SOURCE = 'syslog';
/** The `source` of a line in which Shoal reports a problem with the other sources. */
export const NOTICE_SOURCE = 'shoal';

/** Checks that the path of a log file is absolute and normalized, and has a `*` at most in the file name. */
export const isLogFilePath = (path: string): boolean =>
  /^(\/[^/*]+)*\/[^/]+$/.test(path) && !/\p{Cc}|\/\.\.?(\/|$)|\*\*/u.test(path);
