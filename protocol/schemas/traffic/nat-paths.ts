import Type from 'typebox';
import type { HostId } from '../../ids.ts';
import { limits } from '../../limits.ts';
import { Name } from '../foundation/common.ts';

const SHORT_ID_LENGTH = 8;

/** Shortens a host's id for a {@link PathReport}. */
export const shortIdOf = (hostId: HostId): string => hostId.slice(-SHORT_ID_LENGTH);

const ShortIds = Type.Array(Type.String({ maxLength: SHORT_ID_LENGTH }), { maxItems: limits.members });

/** The `ADDRESS:PORT` of a tunnel, with brackets around an IPv6 address. */
export const TunnelEndpoint = Type.String({ pattern: '^([0-9.]{7,15}|\\[[0-9a-f:.]{2,45}\\]):[0-9]{1,5}$' });

/** How a host behind NAT reaches other such hosts. It is part of its host record. Both ends derive a path from their two reports. */
export const PathReport = Type.Object({
  /** The public endpoint of its tunnel, as a reachable member sees it. */
  endpoint: Type.Optional(TunnelEndpoint),
  /** A few reachable members to which its tunnel works. */
  relays: ShortIds,
  /** The hosts behind NAT with which it has completed a handshake. */
  direct: ShortIds,
});
export type PathReport = Type.Static<typeof PathReport>;

/** The path from one host behind NAT to another, as the API returns it. */
export const HostPath = Type.Object({
  hostName: Name,
  kind: Type.Union([Type.Literal('direct'), Type.Literal('relayed'), Type.Literal('none')]),
  relayName: Type.Optional(Name),
});
export type HostPath = Type.Static<typeof HostPath>;
