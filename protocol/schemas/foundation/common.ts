import Type from 'typebox';
import { approvalLimits } from '../../foundation/approvals.ts';
import { APP_NAME_PATTERN, NAME_PATTERN, VOLUME_NAME_PATTERN } from '../../foundation/names.ts';
import type { ContainerId, HostId, OperationId } from '../../ids.ts';
import { limits } from '../../limits.ts';
import { codedDetail } from './message.ts';

/** Creates a string schema whose static type is a branded id. */
export const id = <T extends string>(pattern: string, description: string) =>
  Type.Unsafe<T>(Type.String({ pattern, maxLength: 128, description }));

const ULID = '[0-9A-HJKMNP-TV-Z]{26}';
export const OperationIdSchema = id<OperationId>(`^op_${ULID}$`, 'Operation id.');
export const ContainerIdSchema = id<ContainerId>(`^ct_${ULID}$`, 'Container id.');
export const HostIdSchema = id<HostId>('^[1-9A-HJ-NP-Za-km-z]{20,80}$', 'The libp2p peer id of a host.');
export const EventIdSchema = id<string>(`^ev_${ULID}$`, 'Event id.');
export const TokenIdSchema = id<string>(`^tk_${ULID}$`, 'Join token id.');

export const Name = Type.String({ pattern: NAME_PATTERN, maxLength: 63 });
/** Names a stack in a field that is not called `stack`. The catalog stores both kinds of field as the stack's ID. */
export const StackName = Type.String({ ...Name, title: 'StackName' });
/** The name of an app or a volume. */
export const AppName = Type.String({ pattern: APP_NAME_PATTERN, maxLength: 63 });
export const VolumeName = Type.String({ pattern: VOLUME_NAME_PATTERN, maxLength: 191 });
/** The name of a sidecar or init container. It is short because it becomes part of a Docker name. */
export const ExtraName = Type.String({ pattern: NAME_PATTERN, maxLength: 48 });
/** Creates the parameter that selects one of a replica's containers. */
export const containerChoice = (defaultText: string) =>
  Type.Optional(
    Type.String({ ...ExtraName, description: `The name of a sidecar or init container, or \`main\`. ${defaultText}` }),
  );
export const Description = Type.String({ maxLength: 2_048 });
export const Timestamp = Type.String({ maxLength: 40, description: 'RFC 3339 UTC' });
export const Bytes = Type.Integer({ minimum: 0, maximum: Number.MAX_SAFE_INTEGER });
/** Creates the schema of a container's memory limit. */
export const memoryLimit = (description = 'Memory limit in bytes.') =>
  Type.Integer({ minimum: limits.memoryBytesMin, maximum: limits.memoryBytesMax, description });
export const CpuMilli = Type.Integer({ minimum: 0, maximum: 4_096_000, description: 'Thousandths of a core.' });

/** A password or other secret, encrypted with the mesh key and encoded as base64. */
export const EncryptedSecret = Type.String({ minLength: 1, maxLength: 8_192 });

/** Creates the schema of a signal name as listed by `kill -l`, with or without `SIG`. */
export const signal = (description: string) => Type.String({ pattern: '^(SIG)?[A-Z0-9+-]{1,16}$', description });

const labelKey = '^[a-zA-Z0-9]([a-zA-Z0-9._/-]{0,126}[a-zA-Z0-9])?$';
export const Labels = Type.Record(Type.String({ pattern: labelKey }), Type.String({ maxLength: 1_024 }), {
  maxProperties: limits.labels,
  additionalProperties: false,
});

/** The labels to set. A null value removes the label (RFC 7396). */
export const LabelChanges = Type.Record(
  Type.String({ pattern: labelKey }),
  Type.Union([Type.String({ maxLength: 1_024 }), Type.Null()]),
  { maxProperties: limits.labels, additionalProperties: false },
);

/**
 * A condition on a host label. `==` and `in` match if the label has one of the values, and `!=` matches if it has none of them.
 * The other operators take one value and compare numbers.
 */
export const Constraint = Type.Object(
  {
    label: Type.String({ pattern: labelKey, maxLength: 128 }),
    op: Type.Union([
      Type.Literal('=='),
      Type.Literal('!='),
      Type.Literal('in'),
      Type.Literal('<'),
      Type.Literal('<='),
      Type.Literal('>'),
      Type.Literal('>='),
    ]),
    values: Type.Array(Type.String({ maxLength: 1_024 }), { minItems: 1, maxItems: 64 }),
  },
  { additionalProperties: false },
);
export type Constraint = Type.Static<typeof Constraint>;

/** The needs that a mesh admin allows a team's stack, although the team's grants do not cover them. */
export const ApprovedNeeds = Type.Array(Type.String({ minLength: 1, maxLength: approvalLimits.needLength }), {
  maxItems: approvalLimits.perStack,
  description: 'Mesh admins only: the exact names of the needs that the error `approval-required` has listed.',
});

/** An RFC 9457 problem document. `instance` is the id of the request or operation. */
export const Problem = Type.Object(
  {
    type: Type.String(),
    title: Type.String(),
    status: Type.Integer(),
    detail: Type.String(),
    codedDetail,
    code: Type.String(),
    retryable: Type.Boolean(),
    instance: Type.Optional(Type.String()),
    errors: Type.Optional(Type.Array(Type.Object({ pointer: Type.String(), detail: Type.String(), codedDetail }))),
  },
  { $id: 'Problem' },
);
export type Problem = Type.Static<typeof Problem>;
