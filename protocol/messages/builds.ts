export const builds = {
  'builds.definition-not-found':
    'Build definition {stack}/{definition} does not exist. List definitions with: shoal build ls',
  'builds.not-found': 'Stack {stack} has no build {id}. Only recent builds are kept.',
  'builds.too-many-definitions': 'A stack can have at most {max} build definitions. Delete one first.',
  'builds.secret-missing': 'Secret {stack}/{name} does not exist. Create it with: shoal secret set {stack}/{name}',
  'builds.variable-missing':
    'The build secret "{id}" needs {name}, which has no value. Give it with: shoal stack deploy {stack} --env {name}=VALUE',
  'builds.secrets-too-large':
    'The secrets that a build gets from variables and files exceed {max}. Store the large ones with "shoal secret set", and declare them as external.',
  'builds.secret-in-use': 'Build definition {stack}/{name} uses this secret. Change or delete the definition first.',
  'builds.stack-not-empty': 'Stack {stack} still has a build definition. Delete it with: shoal build rm {stack}/{name}',
  'builds.repository-denied':
    "Builds of stack {stack} cannot push to {repository}. Choose a repository in a namespace of the stack's team.",
  'builds.recipe-too-large':
    'The scripts and build arguments exceed {max} characters. Move them into the source repository.',
  'builds.ref-not-found':
    'The git repository has no branch or tag that matches "{name}". Push it, or choose another one.',
  'builds.queue-share':
    '{user} already has {used} of the {max} places in this build queue, which is the share of one user. Others have {others}. Wait for the builds, or cancel some.',
  'builds.queue-full': '{max} builds are already queued or running. Wait for them, or cancel some.',
  'builds.superseded': 'Replaced by build #{number}.',
  'builds.cancelled': 'Cancelled by {actor}.',
  'builds.worker-base-missing':
    'The member that sent this build could not resolve {image}. Check that the mesh can pull it, then build again.',
  'builds.worker-log-too-long': 'The worker sent more than 256 MiB of output. Make the steps print less.',
  'builds.worker-builds-full': "this member already serves {count} of the team's builds on workers",
  'builds.stopped': 'The build was stopped.',
  'builds.no-architecture':
    '{app} runs on {arch} hosts, and no such host in cluster {cluster} takes this build. Add one, or allow builds on one',
  'builds.other-first': 'the build of another team or user goes first',
  'builds.waiting': 'Waiting for a host. {reasons*; }',
  'builds.no-host':
    'No host could take the build. Lower its memory or CPU, or add a host that allows builds. {reasons*; }',
  'builds.interrupted': 'The build was interrupted on {hosts}, and will start again.',
  'builds.interrupted-too-often': 'The build was interrupted on {hosts}. Check these hosts, then rerun it.',
  'builds.timed-out': 'The build did not finish within {seconds} s. Check its log, or raise its timeout.',
  'builds.log-unavailable': 'The log of this build is not available. It has expired, or host {host} was lost.',
  'builds.event-saved': 'Build definition {stack}/{name} saved',
  'builds.event-deleted': 'Build definition {stack}/{name} deleted',
  'builds.event-start': 'Build of {stack}/{definition} at commit {commit} requested',
  'builds.event-upload': 'Build of an uploaded directory for {repository} requested',
  'builds.event-cancel': 'Cancellation of build {id} requested',
  'builds.event-rerun': 'Rerun of build {id} requested',
  'builds.event-succeeded': 'Build #{number} of {name} pushed {image}',
  'builds.event-failed': 'Build #{number} of {name} failed: {reason}',
  'builds.not-a-preview': 'Stack {stack} cannot use the git login of {parent}. Only a preview with the same owner can.',
  'builds.event-commit': 'Build of commit {commit} for {repository} requested',
} as const;
