/** English templates for the messages of `agent/foundation/resources`. */
export const resources = {
  'resources.named': '{noun} {name}',
  'resources.saved': '{subject} saved',
  'resources.deleted': '{subject} removed',
  'resources.not-found': '{subject} not found',
  'resources.not-set': 'the mesh has no {noun}; a mesh admin can set it with `shoal setting set`',
  'resources.too-many': 'cannot add {subject}: the mesh admins can have at most {max}; delete one first',
  'resources.too-many-in-team': 'cannot add {subject}: a team can have at most {max}; delete one first',
  'resources.changed-meanwhile': '{subject} was changed at the same time; try again',
  'resources.field-required': 'is required',
  'resources.field-required-for': 'is required for {cause}',
  'resources.field-unused': 'does not apply to {cause}',
  'resources.field-needs': 'applies only together with {field}',
  'resources.field-again': 'must be given again, because {field} has changed',
  'resources.cause-value': 'the {field} {name}',
  'resources.cause-field': 'this {field}',
} as const;
