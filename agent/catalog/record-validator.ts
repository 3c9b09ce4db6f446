import { createHash } from 'node:crypto';
import { Compile } from 'typebox/compile';
import { type Message, msg } from '../../protocol/messages/message.ts';
import { parseHistoryKey } from '../mesh/core/records/keys.ts';
import { type AnyRecordKind, mostSpecificFirst } from './core/record-kind.ts';

const sha256OfBase64 = (base64: string): string =>
  createHash('sha256').update(Buffer.from(base64, 'base64')).digest('hex');

/** Returns why a value cannot be stored under a key, or undefined when it is valid. */
export type RecordValidator = (key: string, value: unknown) => Message | undefined;

/** Compiles the schemas of the given record kinds. The losing version of a conflict is validated against its original key. */
export function createRecordValidator(kinds: readonly AnyRecordKind[]): RecordValidator {
  const compiled = mostSpecificFirst(kinds).map((kind) => ({ kind, validator: Compile(kind.schema) }));
  return (storedKey, value) => {
    const key = parseHistoryKey(storedKey)?.of ?? storedKey;
    const found = compiled.find(({ kind }) => kind.owns(key));
    if (found === undefined) return msg('catalog.unknown-record-kind');
    if (found.validator.Check(value)) {
      return found.kind.belongsAt(key, value, sha256OfBase64) ? undefined : msg('catalog.wrong-key');
    }
    const [first] = found.validator.Errors(value);
    return msg('catalog.schema-mismatch', { details: `${first?.instancePath ?? ''} ${first?.message ?? ''}`.trim() });
  };
}
