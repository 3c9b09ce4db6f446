import Type from 'typebox';
import { HostIdSchema, Name } from './common.ts';

/** Admits a host that presented a join token. The member that the host contacted sends it; it is not part of the API. */
export const AdmitCommand = Type.Object(
  {
    kind: Type.Literal('member.admit'),
    tokenId: Type.String({ maxLength: 64 }),
    secretHash: Type.String({ maxLength: 64 }),
    hostId: HostIdSchema,
    name: Name,
    addresses: Type.Array(Type.String({ maxLength: 256 }), { minItems: 1, maxItems: 16 }),
  },
  { additionalProperties: false },
);
export type AdmitCommand = Type.Static<typeof AdmitCommand>;
