import Type from 'typebox';
import { Timestamp } from '../foundation/common.ts';
import { codedDetail } from '../foundation/message.ts';

export const dnsSyncLimits = { problems: 20, challenges: 256, detailLength: 512 } as const;

const detail = { detail: Type.String({ maxLength: dnsSyncLimits.detailLength }), codedDetail };

/** The result of the last attempt to update a DNS zone at its provider. It is only written when it changes. */
export const DnsSyncRecord = Type.Object({
  /** The `updatedAt` of the DNS zone whose settings were used. */
  settingsAt: Timestamp,
  /** Why the provider could not be read or changed at all. */
  error: Type.Optional(Type.Object(detail)),
  /** The first of the names that were left alone or refused. */
  problems: Type.Array(Type.Object({ name: Type.String({ maxLength: 255 }), ...detail, isWarning: Type.Boolean() }), {
    maxItems: dnsSyncLimits.problems,
  }),
  problemCount: Type.Integer({ minimum: 0 }),
  /** The values of the DNS-01 challenges that the provider has accepted. */
  challenges: Type.Array(Type.String({ maxLength: 43 }), { maxItems: dnsSyncLimits.challenges }),
});
export type DnsSyncRecord = Type.Static<typeof DnsSyncRecord>;
