/**
 * The titles of the steps of operations, in alphabetical order. The name of a step is one of these verbs, and may go on with what it
 * works on: `create-volume data` has the title "Create volume data".
 */
export const steps = {
  'steps.check': 'Check {name}',
  'steps.collect-garbage': 'Collect garbage on {name}',
  'steps.copy-data': 'Copy the data to volume {name}',
  'steps.copy-settings': 'Copy the schedule and the standby to volume {name}',
  'steps.create-volume': 'Create volume {name}',
  'steps.delete-app': 'Delete app {name}',
  'steps.delete-temporary': 'Delete the temporary app {name}',
  'steps.delete-volume': 'Delete volume {name}',
  'steps.load-dump': 'Load the uploaded dump',
  'steps.pull-image': 'Pull the image on {name}',
  'steps.retire-volume': 'Turn off the schedule and the standby of volume {name}',
  'steps.run-on-hosts': 'Run on hosts {name}',
  'steps.start': 'Start {name}',
  'steps.start-again': 'Start {name} on its old data',
  'steps.stop': 'Stop {name}',
  'steps.verify-blobs': 'Verify blobs on {name}',
} as const;
