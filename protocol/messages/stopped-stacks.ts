/** English templates for the messages about stacks that are in the bin, or stopped by a user or for a rename. */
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
  'stopped-stacks.no-app': 'Stack "{stack}" has no app "{app}". To list its apps, run: shoal ls {stack}',
  'stopped-stacks.empty': 'Stack "{stack}" has no apps. To deploy it, run: shoal stack deploy {stack}',
  'stopped-stacks.not-deployed':
    'Stack "{stack}" has no apps, because its last deploy did not succeed. To see why, run: shoal stack show {stack}. To try again, run: shoal stack deploy {stack}',
  'stopped-stacks.no-replicas':
    'No replicas are deployed there, and jobs cannot be started or stopped this way. To list the apps, run: shoal ls {stack}',
  'stopped-stacks.databases-kept':
    'Databases are left running, because other stacks may use them: {databases}. To include one, run: shoal {verb} {stack}/{database}',
  'stopped-stacks.no-containers':
    '{stack}/{app} has no container to stop, and can still get one, as when a request wakes it. To prevent that, run: shoal scale {stack}/{app} 0',
  'stopped-stacks.stop-host-down':
    '{stack}/{app} was not stopped on {hosts}, which cannot be reached. Try again when the host is back or its replicas have moved.',
  'stopped-stacks.start-host-down':
    '{stack}/{app} was not started on {hosts}, which cannot be reached. To start it on another host, run: shoal restart {stack}/{app}',
  'stopped-stacks.start-failed':
    '{stack}/{app} was started, but does not stay up. To see why, run: shoal logs {stack}/{app}',
  'stopped-stacks.interrupted': 'Its stack was stopped.',
  'stopped-stacks.waiting-for-stop': 'waiting for the containers of {apps} to stop',
  'stopped-stacks.waiting-for-start': 'waiting for {apps} to become healthy',
} as const;
