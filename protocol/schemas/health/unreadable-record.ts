import Type from 'typebox';
import { Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

const sentence = (description: string) => Type.Object({ detail: Type.String(), codedDetail }, { description });

export const RecordKeyText = Type.String({
  minLength: 1,
  maxLength: 512,
  description: 'The key that the problem names, such as `volumes/shop/data`.',
});

/** A record of the catalog that a member cannot read. */
export const UnreadableRecord = Type.Object(
  {
    key: RecordKeyText,
    cause: sentence('Why it cannot be read.'),
    consequence: sentence('What follows if it is deleted.'),
    value: Type.Optional(Type.String({ description: 'The stored JSON. Absent if it is damaged on the disk.' })),
    writtenAt: Type.Optional(Timestamp),
    writtenBy: Type.Optional(Type.String({ description: 'The name of the host that wrote it.' })),
  },
  { $id: 'UnreadableRecord' },
);
export type UnreadableRecord = Type.Static<typeof UnreadableRecord>;
