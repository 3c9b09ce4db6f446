/** English templates for the messages about stacks that are in the bin, or stopped for a rename. */
export const stoppedStacks = {
  'stopped-stacks.in-bin':
    'Stack "{stack}" is in the bin. To bring it back, run: shoal stack undelete {stack}. To delete it for good, run: shoal stack rm {stack} --purge',
  'stopped-stacks.renaming':
    'Stack "{stack}" is stopped while it is renamed. Try again when that has ended. To follow it, run: shoal op watch {id}',
  'stopped-stacks.undeleting':
    'Stack "{stack}" is coming back from the bin. Try again when it has started. To follow it, run: shoal op watch {id}',
  'stopped-stacks.not-in-bin': 'Stack "{stack}" is not in the bin. To list what is, run: shoal stack ls --bin',
  'stopped-stacks.not-healthy':
    'Stack "{stack}" is back, but {apps} {apps|is|are} not healthy. To see why, run: shoal stack ps {stack}',
  'stopped-stacks.routes-taken': 'These routes were left out, because another stack has taken their address: {routes}',
  'stopped-stacks.quota-of-bin': 'Stacks in the bin count too: {stacks}. To empty it, run: shoal stack rm --bin',
  'stopped-stacks.interrupted': 'Its stack was stopped.',
  'stopped-stacks.waiting-for-stop': 'waiting for the containers of {apps} to stop',
  'stopped-stacks.waiting-for-start': 'waiting for {apps} to become healthy',
} as const;
