/** English templates for the messages about worker hosts. */
export const workers = {
  'workers.call-refused': 'A worker is not allowed to make this request ({activity}).',
  'workers.call-unsupported': '{host} is a worker, and does not take part in {activity}. Use a full member.',
  'workers.role-fixed':
    '{host} has already joined, and cannot change between worker and full member or join another cluster this way. Remove the host, delete its data directory and join again.',
  'workers.team-cluster':
    'The hosts of team {team} must join one of its private clusters as workers. Name that cluster.',
} as const;
