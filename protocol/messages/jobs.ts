export const jobs = {
  // Requests
  'jobs.job-not-found': 'Job {stack}/{app} does not exist. Create it with: shoal run {stack}/{app} --image IMAGE',
  'jobs.run-not-found': 'Job {stack}/{app} has no run "{id}". List its runs with: shoal job ls {stack}/{app}',
  'jobs.from-not-found':
    'App {stack}/{app} does not exist or has no version. A job can borrow only from an app of its own stack.',
  'jobs.image-required': 'A run needs an image. Set one, or borrow it from an app.',
  'jobs.field-image-required': 'required unless the run borrows from an app',
  'jobs.logs-expired': 'the container was removed, and its output is no longer kept',

  // Why a run did not succeed
  'jobs.cancelled': 'stopped on request',
  'jobs.timed-out': 'stopped after its timeout of {seconds} s',
  'jobs.host-lost': 'the outcome is unknown, because host {host} was lost',
  'jobs.container-gone': 'the outcome is unknown, because the container was removed from {host} while it was running',
  'jobs.container-never-reported':
    'the outcome is unknown, because {host} does not have the container. It probably never started',
  'jobs.unplaceable': 'no host can run the job',

  // Events
  'jobs.event-stop': 'Stop run {id} of {app}',
  'jobs.event-succeeded': 'Run {id} of {app} succeeded',
  'jobs.event-ended': 'Run {id} of {app} did not succeed: {reason}',
  'jobs.volume-in-use': 'Waiting for another run, which is writing to the same volume.',
} as const;
