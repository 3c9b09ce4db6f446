/** Messages about the adoption of containers that run outside Shoal. */
export const adoption = {
  'adoption.needs-member': 'Only the containers of a member can be adopted. This host is a worker, or not in the mesh.',
  'adoption.adopted-already': '{project} was adopted as stack "{stack}". To go back, run: shoal adopt --undo {stack}',
  'adoption.stack-exists':
    'Stack "{stack}" exists, or is in the bin. Choose another name with: shoal adopt {project} --as NAME',
  'adoption.images-missing': "No registry has {names}. Push {names|it|them} to the mesh's registry first.",
  'adoption.not-found': 'Stack "{stack}" has no old containers. To list the adoptions of a host, run: shoal adopt',
  'adoption.container-gone': 'The container {name} has been removed or replaced. Check the host with: shoal adopt',
  'adoption.still-running': 'Swarm did not stop the tasks of {name}. Check them with: docker service ps {name}',
  'adoption.stack-runs':
    'Stack "{stack}" still has apps or containers, so the old ones stay stopped. To try again, run: shoal adopt --undo {stack}',
  'adoption.host-down': '{host} is down, and the old containers can run only there. Try again when it is back.',
  'adoption.data-left':
    'The data of {names} was moved, restored or deleted, so the old containers on {host} would start on outdated data. To remove them, run: shoal adopt --remove-old {stack}',
  'adoption.is-database':
    '{database} has become a database, whose passwords and settings the old container does not have. To remove the old containers, run: shoal adopt --remove-old {stack}',
  'adoption.proxy-adopted':
    'The old containers need the proxy {proxy}, which stack "{stack}" has replaced. First run: shoal adopt --undo {stack}',
  'adoption.given-back': 'The old containers of {project} run again on {host}.',
  'adoption.not-started': '{names} no longer {names|exists|exist}. Start {names|it|them} with the old manager.',
  'adoption.waiting-for-port': 'Waiting for port {port} of {app}, which the old container had open',
  'adoption.port-closed':
    'The old container of {app} had port {port} open, but the new one did not open it within {duration}. {listening}. To wait longer, run: shoal adopt {project} --healthy-deadline 15m',
  'adoption.downtime': 'down for {duration}',
  'adoption.kept':
    'Stack "{stack}" has old containers. Start them with "shoal adopt --undo {stack}", or remove them with "shoal adopt --remove-old {stack}".',
  'adoption.starts-here': 'an adopted stack starts on {host}',
  'adoption.stays-here': 'it must stay on {host}, where containers outside Shoal reach it on {networks}',
  'adoption.restarted':
    'The old container {container} was started again on {host}. Shoal killed it, because stack "{stack}" uses the same data. Turn off what starts it, such as a systemd unit, a cron job or Coolify.',
  'adoption.unfinished': 'The old containers of {project} on {host} are stopped, and stack "{stack}" has no apps.',
  'adoption.cut-off':
    '{app} no longer runs on {host}, so the containers on the Docker {networks|network|networks} {networks} cannot reach it.',
  'adoption.proxy-has-ports':
    '{proxy} has ports 80 and 443 on {host}, so that host does not serve {count} {count|route|routes}. Adopt the projects behind it, or stop it.',
} as const;
