import Type from 'typebox';
import { detailOf } from '../foundation/message.ts';

export const DOMAIN_DETAIL_LENGTH = 1_024;

/** Whether the name of a route leads to the mesh, and the DNS records that make it do so. */
export const DomainCheck = Type.Object(
  {
    name: Type.String(),
    state: Type.Enum(['ready', 'proxied', 'missing', 'wrong', 'unknown'], {
      description:
        "`proxied`: the name leads to a proxy, whose target is not visible. `wrong`: it has an address that is not the mesh's, or a provider has a conflicting record.",
    }),
    ...detailOf(DOMAIN_DETAIL_LENGTH).properties,
    records: Type.Array(
      Type.Object({ type: Type.Enum(['A', 'AAAA', 'CNAME']), name: Type.String(), value: Type.String() }),
      { description: 'The records that the name should have. Empty if Shoal manages them.' },
    ),
  },
  { $id: 'DomainCheck' },
);
export type DomainCheck = Type.Static<typeof DomainCheck>;
