import Type from 'typebox';
import { shoal } from '../../../protocol/generated/wire.js';
import type { ReservationId } from '../../../protocol/ids.ts';
import { limits } from '../../../protocol/limits.ts';
import { parseMessage } from '../../../protocol/messages/message.ts';
import {
  AppName,
  Bytes,
  Constraint,
  ContainerIdSchema,
  CpuMilli,
  HostIdSchema,
  id,
  Name,
  OperationIdSchema,
} from '../../../protocol/schemas/foundation/common.ts';
import { PublishedPort } from '../../../protocol/schemas/foundation/host.ts';
import { Refusal } from '../../../protocol/schemas/foundation/operation.ts';
import { Affinity, PortSpec, ResolvedSpec, Spread, VersionSpec } from '../../../protocol/schemas/workloads/version.ts';
import { priorities } from '../../../protocol/workloads/priority.ts';
import { type BodyCodec, parse, parseJson, required, sameShape } from '../../foundation/mesh/codec/body.ts';
import { bytes, shape } from '../../foundation/mesh/codec/shape.ts';
import type { Ask, Award, Bid, Claim, Offer as OfferOf } from './core/types.ts';

const wire = shoal.auction;

/** A request to release a reservation before it expires. */
export interface Release {
  readonly reservationId: ReservationId;
}

const shortText = Type.String({ minLength: 1, maxLength: 64 });
const replicas = Type.Integer({ minimum: 0, maximum: limits.replicas });
const count = Type.Integer({ minimum: 0, maximum: 0xffff_ffff });
export const reservationId = id<ReservationId>('^rs_[0-9A-HJKMNP-TV-Z]{26}$', 'reservation id');
const app = { stack: Name, app: AppName, appUid: shortText, cluster: Name };

const Requirement = Type.Object({
  ...app,
  image: VersionSpec.properties.image,
  resolvedImage: ResolvedSpec.properties.resolvedImage,
  memoryBytes: Bytes,
  cpuMilli: CpuMilli,
  ports: Type.Array(PortSpec, { maxItems: limits.ports }),
  // The cluster's selector plus the version's own constraints.
  constraints: Type.Array(Constraint, { maxItems: 2 * limits.constraints }),
  revision: Type.Optional(Type.String({ maxLength: 128 })),
  entryBytes: Type.Optional(Type.Integer({ minimum: 1 })),
  gpus: VersionSpec.properties.gpus,
  hasVolumesHere: Type.Optional(Type.Boolean()),
  maxPerHost: Type.Optional(replicas),
  affinity: Type.Optional(Type.Array(Affinity, { maxItems: limits.affinities })),
  spread: Type.Optional(Type.Array(Spread, { maxItems: limits.spreads })),
});

const WireRefusal = Type.Object({ ...Refusal.properties, codedDetail: Type.Optional(Type.String()) });

const Offer = Type.Object({
  hostId: HostIdSchema,
  hostName: Name,
  zone: Type.String({ maxLength: 128 }),
  reservationId,
  expiresInMs: count,
  slots: replicas,
  appReplicas: count,
  memoryFreeBytes: Bytes,
  memoryAllocatableBytes: Bytes,
  imagePresent: Type.Boolean(),
  gpuUse: Type.Optional(Type.Object({ total: count, used: count, perReplica: count })),
  companions: Type.Optional(count),
  rivals: Type.Optional(count),
  spreadValues: Type.Optional(Type.Array(Type.String({ maxLength: 1_024 }), { maxItems: limits.spreads })),
  containers: count,
  recentFailures: count,
  limitedBy: Type.Optional(WireRefusal),
  displaced: Type.Optional(Type.Array(Type.Object({ normal: count, batch: count }), { maxItems: limits.replicas })),
});

const Assignment = Type.Object({
  containerId: ContainerIdSchema,
  replica: Type.Integer({ minimum: 0, maximum: 1_000_000 }),
});

const AwardHead = Type.Object({
  reservationId,
  operationId: OperationIdSchema,
  ...app,
  version: Type.Integer({ minimum: 1, maximum: limits.versionNumber }),
  team: Type.Optional(Name),
  specHash: shortText,
  specJson: bytes(limits.recordBytes),
  assignments: Type.Array(Assignment, { maxItems: limits.replicas }),
  stopped: Type.Array(Assignment.properties.replica, { maxItems: limits.replicas }),
});

const claimFields = {
  containerId: ContainerIdSchema,
  app: Type.String({ maxLength: 127 }),
  appUid: shortText,
  cpuMilli: CpuMilli,
  ports: Type.Array(PublishedPort, { maxItems: limits.ports }),
};
const claimsWith = <Memory extends Type.TProperties>(memory: Memory) =>
  Type.Object({ claims: Type.Array(Type.Object({ ...claimFields, ...memory }), { maxItems: limits.replicas }) });

const readOffer = shape(Offer);
const readRefusal = shape(WireRefusal);
const readAward = shape(AwardHead);
const readClaims = shape(claimsWith({ memoryBytes: Bytes }));
const readSpec = shape(ResolvedSpec);

const readAsk = sameShape(
  wire.Ask,
  Type.Object({
    auctionId: shortText,
    requirement: Requirement,
    replicas,
    leaving: Type.Optional(Type.Array(ContainerIdSchema, { maxItems: limits.leavingContainers })),
    stopped: Type.Optional(Type.Array(ContainerIdSchema, { maxItems: limits.containersPerHost })),
    given: Type.Optional(Type.Array(ContainerIdSchema, { maxItems: limits.replicas })),
    preemption: Type.Optional(
      Type.Object({ priority: Type.Optional(Type.Enum(priorities)), team: Type.Optional(Name) }),
    ),
  }),
);

/** On the wire, the memory reservation is named `memoryBytes`. */
function toWire<T extends { memoryReservationBytes: number }>({ memoryReservationBytes, ...rest }: T) {
  return { ...rest, memoryBytes: memoryReservationBytes };
}

function fromWire<T extends { memoryBytes: number }>({ memoryBytes, ...rest }: T) {
  return { ...rest, memoryReservationBytes: memoryBytes };
}

/** Encodes and decodes an ask. Protobuf cannot omit a list or a map, so an empty one is decoded as absent. */
export const askCodec: BodyCodec<Ask> = {
  encode: (ask) =>
    readAsk.encode({ ...ask, requirement: toWire(ask.requirement) } as Parameters<typeof readAsk.encode>[0]),
  decode(body) {
    const { requirement, leaving = [], given = [], stopped = [], ...ask } = readAsk.decode(body);
    const { affinity = [], spread = [], ...needs } = fromWire(requirement);
    const targets = spread.map(({ label, weights = {} }) =>
      Object.keys(weights).length === 0 ? { label } : { label, weights },
    );
    return {
      ...ask,
      ...(leaving.length === 0 ? {} : { leaving }),
      ...(stopped.length === 0 ? {} : { stopped }),
      ...(given.length === 0 ? {} : { given }),
      requirement: {
        ...needs,
        ...(affinity.length === 0 ? {} : { affinity }),
        ...(targets.length === 0 ? {} : { spread: targets }),
      },
    };
  },
};

export const releaseCodec: BodyCodec<Release> = sameShape(wire.Release, Type.Object({ reservationId }));

const refusalBody = ({ codedDetail, ...refusal }: Refusal) =>
  codedDetail === undefined ? refusal : { ...refusal, codedDetail: JSON.stringify(codedDetail) };

/** Parses the coded message of a refusal. An invalid one is dropped, which leaves the English text. */
function parseRefusal({ codedDetail: json, ...refusal }: Type.Static<typeof WireRefusal>): Refusal {
  const codedDetail = parseMessage(json);
  return codedDetail === undefined ? refusal : { ...refusal, codedDetail };
}

const offerBody = ({ spreadValues, limitedBy, displaced = [], ...offer }: OfferOf) => ({
  ...offer,
  displaced: [...displaced],
  spreadValues: [...(spreadValues ?? [])],
  ...(limitedBy === undefined ? {} : { limitedBy: refusalBody(limitedBy) }),
});

export const bidCodec: BodyCodec<Bid> = {
  decodedSchema: Type.Union([
    Type.Object({
      ok: Type.Literal(true),
      offer: Type.Object({ ...Offer.properties, limitedBy: Type.Optional(Refusal) }),
    }),
    Type.Object({ ok: Type.Literal(false), refusal: Refusal }),
  ]),
  encode: (bid) =>
    wire.Bid.encode(bid.ok ? { offer: offerBody(bid.offer) } : { refusal: refusalBody(bid.refusal) }).finish(),
  decode(body) {
    const bid = parse(wire.Bid, body);
    if (bid.answer === 'offer') {
      const { spreadValues = [], limitedBy, displaced = [], ...rest } = required(readOffer(bid.offer));
      const fields = displaced.length === 0 ? rest : { ...rest, displaced };
      const offer = limitedBy === undefined ? fields : { ...fields, limitedBy: parseRefusal(limitedBy) };
      return { ok: true, offer: spreadValues.length === 0 ? offer : { ...offer, spreadValues } };
    }
    return { ok: false, refusal: parseRefusal(required(readRefusal(bid.refusal))) };
  },
};

/** Encodes and decodes an award. The spec is sent as JSON, so that one schema validates it everywhere. */
export const awardCodec: BodyCodec<Award> = {
  encode({ spec, assignments, stopped = [], team = null, ...head }) {
    const specJson = Buffer.from(JSON.stringify(spec));
    return wire.Award.encode({
      ...head,
      team,
      specJson,
      assignments: [...assignments],
      stopped: [...stopped],
    }).finish();
  },
  decode(body) {
    const { specJson, stopped, ...head } = required(readAward(parse(wire.Award, body)));
    return { ...head, ...(stopped.length > 0 && { stopped }), spec: required(readSpec(parseJson(specJson))) };
  },
};

/** Encodes and decodes a host's response to an award, which has one claim for each assignment. */
export const claimsCodec: BodyCodec<{ readonly claims: readonly Claim[] }> = {
  decodedSchema: claimsWith({ memoryReservationBytes: Bytes }),
  encode: ({ claims }) =>
    wire.Claims.encode({ claims: claims.map((claim) => ({ ...toWire(claim), ports: [...claim.ports] })) }).finish(),
  decode: (body) => ({ claims: required(readClaims(parse(wire.Claims, body))).claims.map(fromWire) }),
};
