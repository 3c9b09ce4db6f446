/** Messages about the apps that a label selector matches. */
export const selection = {
  'selection.invalid':
    'The selector "{selector}" is not valid. Write rules such as tier=web, tier!=db, tier in (web,api) or !legacy, separated by commas.',
  'selection.image-or-tag': 'Give an image or a tag, not both.',
  'selection.other-cluster': 'It is not deployed in the cluster {cluster}.',
  'selection.job': 'It is a job.',
  'selection.other-repository': 'Its image is from another repository.',
  'selection.rolled-back': 'Its latest change was a rollback.',
  'selection.reverted': 'Its latest upgrade was already undone.',
  'selection.not-upgraded': 'The latest upgrade of these apps did not change it.',
  'selection.no-earlier-version': 'It has no earlier version.',
} as const;
