import { findEngine } from '../data/database-engines.ts';
import { type Message, msg } from '../messages/message.ts';

/** Says that the template `NAME` or `LIBRARY/NAME` does not exist. If the name is a database engine, it points to `shoal db`. */
export function templateNotFound(id: string): Message {
  const engine = findEngine(id.slice(id.indexOf('/') + 1));
  return engine === undefined ? msg('templates.not-found', { id }) : msg('templates.is-database', { id, engine });
}
