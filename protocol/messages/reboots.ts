/** Messages of rolling reboots. */
export const reboots = {
  'reboots.offline': 'These members do not respond: {hosts}. Start them, or use shoal host reboot --skip-offline',
  'reboots.no-host':
    'Shoal cannot reboot {hosts}. A host must be reachable, and install.sh must have set it up under systemd.',
  'reboots.must-wait': 'No host was rebooted. Wait for {what}, then try again.',
  'reboots.stopped':
    'Stopped at {host}: {reason}. Shoal restores its cordon state as soon as it is healthy. Later hosts were not touched.',
  'reboots.cancelled': 'Shoal restores the cordon state of the current host as soon as it is healthy.',
  'reboots.upgrade-failed': 'the package upgrade failed ({failure}). See journalctl -u shoal-reboot on the host',
  'reboots.reboot-failed': 'the reboot did not start ({failure})',
  'reboots.drain-undone': 'its drain was cancelled, or it was uncordoned',
  'reboots.wait-response': 'the host to respond',
  'reboots.wait-members': '{hosts} to be healthy',
  'reboots.wait-majority': 'more members: {alive} of {total} are reachable, and a reboot would leave no majority',
  'reboots.wait-mesh-upgrade': 'the upgrade of the mesh to end',
  'reboots.wait-drain': 'containers and data to move',
  'reboots.wait-job': 'the job {app} to end',
  'reboots.wait-unplanned': '{app} to move, since the plan did not list it as down ({reason})',
  'reboots.wait-upgrade': 'apt to finish',
  'reboots.wait-boot': 'the host to return with a new boot ID',
  'reboots.wait-healthy': 'Docker and the container network to work',
  'reboots.wait-containers': '{names} to be ready again',
  'reboots.wait-uncordon': 'the host to be back in service',
  'reboots.event-started': 'Started a rolling reboot of {count} {count|host|hosts}',
  'reboots.event-started-outages':
    'Started a rolling reboot of {count} {count|host|hosts}. These apps will be down for a while: {apps}',
  'reboots.event-window-blocked':
    'The reboot window is open, but no run could start. Shoal tries again until it closes. {reason}',
  'reboots.of-host': 'reboot of {host}',
  'reboots.waiting': 'waiting for {what}',
  'reboots.outages': 'down meanwhile: {apps}',
  'reboots.nothing-left': 'No host of this run still needs a reboot.',
  'reboots.skip-offline': 'it is offline',
  'reboots.skip-unsupported': 'install.sh has not set it up under systemd',
  'reboots.skip-not-needed': 'it needs no reboot',
  'reboots.skip-window-closed': 'the window has closed',
  'reboots.skip-removed': 'it was removed',
  'reboots.new-outages':
    'These apps would now be down too: {apps}. Review and confirm the plan with shoal host reboot.',
} as const;
