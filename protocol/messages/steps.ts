/**
 * The titles of the steps of operations, in alphabetical order. The name of a step is one of these verbs, and may go on with what it
 * works on: `create-volume data` has the title "Create volume data".
 */
export const steps = {
  'steps.build-commit': 'Build the images of commit {name}',
  'steps.cancel-builds': 'Cancel the builds',
  'steps.check': 'Check {name}',
  'steps.collect-garbage': 'Collect garbage on {name}',
  'steps.confirm-commit': 'Get a confirmation for commit {name}',
  'steps.copy-data': 'Copy the data to volume {name}',
  'steps.copy-settings': 'Copy the schedule and the standby to volume {name}',
  'steps.create-volume': 'Create volume {name}',
  'steps.delete-app': 'Delete app {name}',
  'steps.delete-temporary': 'Delete the temporary app {name}',
  'steps.delete-volume': 'Delete volume {name}',
  'steps.deploy-commit': 'Deploy commit {name}',
  'steps.load-dump': 'Load the uploaded dump',
  'steps.pull-image': 'Pull the image on {name}',
  'steps.plan-commit': 'Fetch and plan commit {name}',
  'steps.queue-commit': 'Queue commit {name}',
  'steps.retire-volume': 'Turn off the schedule and the standby of volume {name}',
  'steps.run-on-hosts': 'Run on hosts {name}',
  'steps.start': 'Start {name}',
  'steps.start-again': 'Start {name} on its old data',
  'steps.stop': 'Stop {name}',
  'steps.verify-blobs': 'Verify blobs on {name}',
} as const;
