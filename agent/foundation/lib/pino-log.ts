import { type Logger, pino } from 'pino';
import type { Log } from './log.ts';

/** Fields that may contain secrets. They are redacted at the top level and one level below it. */
const redact = [
  'token',
  'secret',
  'env',
  'password',
  'authorization',
  '*.token',
  '*.secret',
  '*.env',
  '*.password',
  '*.authorization',
];

/**
 * Creates a logger that writes one JSON line per entry to standard output. An idle agent logs nothing at info level.
 */
export function createPinoLog(level: string): Log {
  return wrap(pino({ level, base: null, redact, errorKey: 'error', timestamp: pino.stdTimeFunctions.isoTime }));
}

const wrap = (logger: Logger): Log => ({
  debug: (fields, message) => logger.debug(fields, message),
  info: (fields, message) => logger.info(fields, message),
  warn: (fields, message) => logger.warn(fields, message),
  error: (fields, message) => logger.error(fields, message),
  child: (fields) => wrap(logger.child(fields)),
});
