import { createHash } from 'node:crypto';
import { type Message, msg } from '../../../protocol/messages/message.ts';
import { validatorOf } from '../lib/validator-of.ts';
import { parseHistoryKey } from '../mesh/core/records/keys.ts';
import { type AnyRecordKind, mostSpecificFirst } from './core/record-kind.ts';

const sha256OfBase64 = (base64: string): string =>
  createHash('sha256').update(Buffer.from(base64, 'base64')).digest('hex');

/** Returns why a value cannot be stored under a key, or undefined when it is valid. */
export type RecordValidator = (key: string, value: unknown) => Message | undefined;

/** Creates a validator for the given record kinds. The losing version of a conflict is validated against its original key. */
export function createRecordValidator(kinds: readonly AnyRecordKind[]): RecordValidator {
  const sorted = mostSpecificFirst(kinds);
  return (storedKey, value) => {
    const key = parseHistoryKey(storedKey)?.of ?? storedKey;
    const kind = sorted.find((each) => each.owns(key));
    if (kind === undefined) return msg('catalog.unknown-record-kind');
    const validator = validatorOf(kind.schema);
    if (validator.Check(value)) {
      return kind.belongsAt(key, value, sha256OfBase64) ? undefined : msg('catalog.wrong-key');
    }
    const [first] = validator.Errors(value);
    return msg('catalog.schema-mismatch', { details: `${first?.instancePath ?? ''} ${first?.message ?? ''}`.trim() });
  };
}
