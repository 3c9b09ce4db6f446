import Type from 'typebox';
import { detailOf } from '../foundation/message.ts';

export const NETWORK_DETAIL_MAX = 768;

/** What is wrong with one host's container network. It is part of the host record, and absent while nothing is. */
export const NetworkReport = Type.Object({
  problem: Type.Optional(detailOf(NETWORK_DETAIL_MAX)),
  /** The host's network service fails or is turned off, so other hosts are not to blame if they cannot reach it. */
  hasOwnFault: Type.Optional(Type.Boolean()),
  /** Its tunnel reaches none of the other live hosts. */
  reachesNoHost: Type.Optional(Type.Boolean()),
  /** It takes no new replicas that need the tunnel. */
  isCutOff: Type.Optional(Type.Boolean()),
});
export type NetworkReport = Type.Static<typeof NetworkReport>;
