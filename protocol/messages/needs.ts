/** English templates for what a stack uses outside itself, and for the approvals of mesh admins. */
export const needs = {
  'needs.approval-required':
    "This gives stack {stack} more than team {team} may have: {needs}. The team's developers could run their own code with that. To allow it for this stack, name each need in --approve or approvedNeeds.",
  'needs.field-ungranted': '{need}, without the grant {grant}',
  'needs.field-foreign': '{need}, which the team does not own',
  'needs.field-docker-network':
    "{need}, a Docker network with containers outside Shoal, where the team's network rules and its allow-list do not apply",
  'needs.to-approve': 'A mesh admin must approve that team {team} gets {need}.',
  'needs.admins-only': 'Only a mesh admin can approve a need. Leave out --approve or approvedNeeds.',
  'needs.invalid-approval': 'approvedNeeds must be a list of at most {max} needs, such as ["pid=host"].',
  'needs.too-many':
    'Stack {stack} can have at most {max} approvals. End those that it no longer needs: shoal team grant {team} NEED --revoke',
  'needs.foreign-image':
    'The image {image} is not available to this team. Use one that the team may pull, or ask a mesh admin to run this command.',
  'needs.docker-network':
    "The adopted app is on the Docker network {name}, where the team's network rules do not apply. Ask a mesh admin to run this command, or to remove the other containers from that network.",
  'needs.existing': '{what} uses {need}. {reason}',
  'needs.fallback':
    'After a failure, {what} would return to its previous version, which uses {need}. Wait until its running operation has ended, and then try again. {reason}',
  'needs.existing-in-bin': '{what} uses {need}. To bring the stack back without it, first run "{command}". {reason}',
} as const;
